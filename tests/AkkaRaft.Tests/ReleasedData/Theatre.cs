namespace AkkaRaft.Tests.ReleasedData;

// The data in tests/released/theatre names these types, so they must keep their names and members.
internal sealed record BookSeat(string Row, int Number, decimal Price);

internal sealed record SendTicket(int Number);

internal sealed record ReleaseSeat(int Number);

internal sealed record ListSeats : IRaftQuery<string>;

/// <summary>Stores each kind of state that format 5 has added: rows, timers, outbox messages and changes.</summary>
internal sealed class Theatre : TableStateMachine
{
    public Theatre()
    {
        var seats = Table<(string Row, int Number), decimal>("seats");
        var (tickets, bookings) = (Outbox<SendTicket>(), ChangeFeed<BookSeat>("bookings"));
        Command((BookSeat book) =>
        {
            seats[(book.Row, book.Number)] = book.Price;
            After(TimeSpan.FromDays(365), $"release {book.Number}", new ReleaseSeat(book.Number));
            tickets.Send(new SendTicket(book.Number));
            bookings.Publish(book);
            ArgumentOutOfRangeException.ThrowIfNegative(book.Price);
        });
        Command((ReleaseSeat release) => seats.Remove(("A", release.Number)));
        Query((ListSeats _) => string.Join(' ', seats.Select(seat =>
            string.Create(CultureInfo.InvariantCulture, $"{seat.Key.Row}{seat.Key.Number}={seat.Value}"))));
    }

    /// <summary>Never delivers, so that all messages stay in the outbox.</summary>
    public sealed class Post : IOutboxHandler<SendTicket>
    {
        public Task<object?> Deliver(SendTicket message, OutboxContext context, CancellationToken cancellationToken) =>
            new TaskCompletionSource<object?>().Task.WaitAsync(cancellationToken);
    }
}

/// <summary>The build that switches the theatre to transactions, or with <c>since</c> 1 the one after it.</summary>
internal sealed class TransactionalTheatre : TransactionalStateMachine
{
    public TransactionalTheatre(int since) : base(since)
    {
        var seats = Table<(string Row, int Number), decimal>("seats");
        var (tickets, bookings) = (Outbox<SendTicket>(), ChangeFeed<BookSeat>("bookings"));
        Version(2);
        Command((BookSeat book) =>
        {
            seats[(book.Row, book.Number)] = book.Price;
            After(TimeSpan.FromDays(365), $"release {book.Number}", new ReleaseSeat(book.Number));
            tickets.Send(new SendTicket(book.Number));
            bookings.Publish(book);
            ArgumentOutOfRangeException.ThrowIfNegative(book.Price);
        });
        Command((ReleaseSeat release) => seats.Remove(("A", release.Number)));
        Query((ListSeats _) => string.Join(' ', seats.Select(seat =>
            string.Create(CultureInfo.InvariantCulture, $"{seat.Key.Row}{seat.Key.Number}={seat.Value}"))));
    }
}

namespace AkkaRaft.Tests.ReleasedData;

// The data in tests/released/cinema names these types and those of the theatre, so they must keep names and members.
internal sealed record HangPoster(string Text);

internal sealed record ReadPoster : IRaftQuery<string>;

/// <summary>Writes each kind of transaction that format 6 has added.</summary>
internal sealed class Cinema : TransactionalStateMachine
{
    public Cinema()
    {
        var (seats, poster) = (Table<(string Row, int Number), decimal>("seats"), Cell("poster", ""));
        var (tickets, bookings) = (Outbox<SendTicket>(), ChangeFeed<BookSeat>("bookings"));
        Command((BookSeat book) =>
        {
            if (!seats.TryAdd((book.Row, book.Number), book.Price)) throw new RequestRefusedException("It is taken.");
            After(TimeSpan.FromDays(365), $"release {book.Number}", new ReleaseSeat(book.Number));
            tickets.Send(new SendTicket(book.Number));
            bookings.Publish(book);
            return seats.Count;
        });
        Command((ReleaseSeat release) => seats.Remove(("A", release.Number)));
        Command((HangPoster hang) => { poster.Value = hang.Text; });
        Query((ReadPoster _) => poster.Value);
        Query((ListSeats _) => string.Join(' ', seats.Select(seat =>
            string.Create(CultureInfo.InvariantCulture, $"{seat.Key.Row}{seat.Key.Number}={seat.Value}"))));
    }
}

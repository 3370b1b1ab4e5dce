namespace AkkaRaft.Samples.Tickets;

/// <summary>The replicated state of the shop. No seat is sold twice.</summary>
public sealed class BoxOffice : TransactionalStateMachine
{
    const decimal Price = 25;

    readonly Outbox<ChargeCard> _charges;
    readonly ChangeFeed<Sold> _sales;
    readonly Table<string, int> _shows;
    readonly Table<string, int> _sold;
    readonly Table<(string Show, int Seat), bool> _free;
    readonly TrackedTable<Guid, Booking> _bookings;

    /// <summary>Declares the tables and the handlers.</summary>
    public BoxOffice()
    {
        _shows = Table<string, int>("shows");
        _sold = Table<string, int>("sold");
        _free = Table<(string, int), bool>("free-seats");
        _bookings = Table("bookings", (Booking booking) => booking.Id);
        var byBuyer = _bookings.Index("buyer", booking => (booking.Buyer, booking.Time));
        _charges = Outbox<ChargeCard>();
        _sales = ChangeFeed<Sold>("sales");

        Command<OpenShow, bool>(Apply);
        Command<Book, Booking?>(Apply);
        Command<Cancel, bool>(Apply);
        Command<Pay, bool>(Apply);
        Command<Charged>(Apply);
        Query((AllSales _) => new SalesSoFar([.. _sold.Select(show => new Sold(show.Key, show.Value))], FeedPosition));
        Query((FreeSeats query) => _free.Matching(query.Show).Keys.Take(100).Select(key => key.Seat).ToArray());
        Query((BookingsOf query) =>
        {
            var page = byBuyer.Matching(query.Buyer).Reverse().Page(20, query.Continuation);
            return new BookingPage([.. page.Rows.Select(row => row.Value)], page.Continuation);
        });
    }

    bool Apply(OpenShow open)
    {
        if (!_shows.TryAdd(open.Show, open.Seats)) return false;
        for (var seat = 1; seat <= open.Seats; seat++) _free.Add((open.Show, seat), true);
        return true;
    }

    Booking? Apply(Book book)
    {
        if (!book.Seats.All(seat => _free.ContainsKey((book.Show, seat)))) return null;
        var booking = new Booking(Guid.NewGuid(), book.Show, book.Buyer, [.. book.Seats.Distinct()], Clock.GetUtcNow());
        foreach (var seat in booking.Seats) _free.Remove((book.Show, seat));
        _bookings.Add(booking);
        After(TimeSpan.FromSeconds(book.HoldSeconds), $"expire {booking.Id}", new Cancel(booking.Id));
        return booking;
    }

    bool Apply(Cancel cancel)
    {
        if (_bookings.Find(cancel.Booking) is not { State: BookingState.Reserved } booking) return false;
        Release(booking);
        return true;
    }

    bool Apply(Pay pay)
    {
        if (_bookings.Find(pay.Booking) is not { State: BookingState.Reserved } booking) return false;
        // The card may be charged from now on, so the seats must not go to another buyer.
        CancelTimer($"expire {booking.Id}");
        booking.State = BookingState.Paying;
        _charges.Send(new ChargeCard(booking.Id, booking.Buyer, Price * booking.Seats.Length));
        return true;
    }

    void Apply(Charged charged)
    {
        var booking = _bookings[charged.Booking];
        if (!charged.IsApproved)
        {
            Release(booking);
            return;
        }

        booking.State = BookingState.Paid;
        _sold[booking.Show] = _sold.GetValueOrDefault(booking.Show) + booking.Seats.Length;
        _sales.Publish(new Sold(booking.Show, booking.Seats.Length));
    }

    void Release(Booking booking)
    {
        CancelTimer($"expire {booking.Id}");
        _bookings.Remove(booking);
        foreach (var seat in booking.Seats) _free.Add((booking.Show, seat), true);
    }
}

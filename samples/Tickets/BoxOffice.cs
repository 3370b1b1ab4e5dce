namespace AkkaRaft.Samples.Tickets;

/// <summary>The replicated state of the shop. No seat is sold twice.</summary>
public sealed class BoxOffice : TableStateMachine
{
    readonly Table<string, int> _shows;
    readonly Table<(string Show, int Seat), bool> _free;
    readonly Table<Guid, Booking> _bookings;

    // A secondary index.
    readonly Table<(string Buyer, DateTimeOffset Time, Guid Booking), bool> _byBuyer;

    /// <summary>Declares the tables and the handlers.</summary>
    public BoxOffice()
    {
        _shows = Table<string, int>("shows");
        _free = Table<(string, int), bool>("free-seats");
        _bookings = Table<Guid, Booking>("bookings");
        _byBuyer = Table<(string, DateTimeOffset, Guid), bool>("bookings-by-buyer");

        Command<OpenShow, bool>(Apply);
        Command<Book, Booking?>(Apply);
        Command<Cancel, bool>(Apply);
        Query((FreeSeats query) => _free.Prefix(query.Show).Keys.Take(100).Select(key => key.Seat).ToArray());
        Query((BookingsOf query) =>
        {
            var page = _byBuyer.Prefix(query.Buyer).Reverse().Page(20, query.Continuation);
            return new BookingPage([.. page.Rows.Select(row => _bookings[row.Key.Booking])], page.Continuation);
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
        var booking = new Booking(Entry.NewGuid(), book.Show, book.Buyer, [.. book.Seats.Distinct()], Entry.Time);
        foreach (var seat in booking.Seats) _free.Remove((book.Show, seat));
        _bookings.Add(booking.Id, booking);
        _byBuyer.Add((booking.Buyer, booking.Time, booking.Id), true);
        return booking;
    }

    bool Apply(Cancel cancel)
    {
        if (!_bookings.Remove(cancel.Booking, out var booking)) return false;
        foreach (var seat in booking.Seats) _free.Add((booking.Show, seat), true);
        _byBuyer.Remove((booking.Buyer, booking.Time, booking.Id));
        return true;
    }
}

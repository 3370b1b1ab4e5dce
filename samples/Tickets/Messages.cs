namespace AkkaRaft.Samples.Tickets;

/// <summary>Seats of one show that a buyer holds.</summary>
public sealed record Booking(Guid Id, string Show, string Buyer, int[] Seats, DateTimeOffset Time);

/// <summary>Puts seats 1 to <paramref name="Seats"/> on sale. False if the show exists.</summary>
public sealed record OpenShow(string Show, int Seats) : IRaftCommand<bool>;

/// <summary>Books all of the seats or none. Null if one is taken or does not exist.</summary>
public sealed record Book(string Show, string Buyer, int[] Seats) : IRaftCommand<Booking?>;

/// <summary>Frees a booking's seats. False if there is no such booking.</summary>
public sealed record Cancel(Guid Booking) : IRaftCommand<bool>;

/// <summary>The first hundred free seats of a show.</summary>
public sealed record FreeSeats(string Show) : IRaftQuery<int[]>;

/// <summary>A buyer's bookings, newest first, twenty at a time.</summary>
public sealed record BookingsOf(string Buyer, string? Continuation = null) : IRaftQuery<BookingPage>;

/// <summary>The continuation is null on the last page.</summary>
public sealed record BookingPage(Booking[] Bookings, string? Continuation);

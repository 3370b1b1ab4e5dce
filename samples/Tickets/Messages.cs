namespace AkkaRaft.Samples.Tickets;

/// <summary>Seats of one show that a buyer holds.</summary>
public sealed record Booking(Guid Id, string Show, string Buyer, int[] Seats, DateTimeOffset Time)
{
    /// <summary>A reservation expires unless it is paid.</summary>
    public BookingState State { get; set; }
}

/// <summary>The stage of a booking.</summary>
public enum BookingState
{
    /// <summary>It expires unless the buyer pays.</summary>
    Reserved,

    /// <summary>The payment service has been asked.</summary>
    Paying,

    /// <summary>The seats are sold.</summary>
    Paid,
}

/// <summary>Puts seats 1 to <paramref name="Seats"/> on sale. False if the show exists.</summary>
public sealed record OpenShow(string Show, int Seats) : IRaftCommand<bool>;

/// <summary>Reserves all of the seats or none. Null if one is taken or does not exist.</summary>
public sealed record Book(string Show, string Buyer, int[] Seats, int HoldSeconds = 600) : IRaftCommand<Booking?>;

/// <summary>Frees a reservation's seats. False if there is none, or it is being paid or is paid.</summary>
public sealed record Cancel(Guid Booking) : IRaftCommand<bool>;

/// <summary>Starts the payment of a reservation. False if there is none, or it has been started already.</summary>
public sealed record Pay(Guid Booking) : IRaftCommand<bool>;

/// <summary>The outbox message for the payment service.</summary>
public sealed record ChargeCard(Guid Booking, string Buyer, decimal Amount);

/// <summary>The payment service's answer.</summary>
public sealed record Charged(Guid Booking, bool IsApproved);

/// <summary>The change that is published when a booking is paid.</summary>
public sealed record Sold(string Show, int Seats);

/// <summary>The sold seats of each show, for a projection that starts again.</summary>
public sealed record AllSales : IRaftQuery<SalesSoFar>;

/// <summary>The changes after the position are not counted yet.</summary>
public sealed record SalesSoFar(Sold[] Shows, ChangePosition Position);

/// <summary>The first hundred free seats of a show.</summary>
public sealed record FreeSeats(string Show) : IRaftQuery<int[]>;

/// <summary>A buyer's bookings, newest first, twenty at a time.</summary>
public sealed record BookingsOf(string Buyer, string? Continuation = null) : IRaftQuery<BookingPage>;

/// <summary>The continuation is null on the last page.</summary>
public sealed record BookingPage(Booking[] Bookings, string? Continuation);

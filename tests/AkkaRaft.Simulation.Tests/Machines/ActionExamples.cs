namespace AkkaRaft.Simulation.Tests.Machines.Acting;

public sealed record Hold(string Seat) : IRaftCommand<bool>;

public sealed record Confirm(string Seat);

public sealed record Expire(string Seat);

public sealed class Holds : TransactionalStateMachine
{
    public Holds()
    {
        var held = Table<string, bool>("held");
        var freed = ChangeFeed<string>("freed");
        Command((Hold c) =>
        {
            if (!held.TryAdd(c.Seat, true)) return false;
            After(TimeSpan.FromMinutes(10), $"expire {c.Seat}", new Expire(c.Seat));
            return true;
        });
        Command((Confirm c) => CancelTimer($"expire {c.Seat}"));
        Command((Expire c) =>
        {
            held.Remove(c.Seat);
            freed.Publish(c.Seat);
        });
    }
}

public sealed record Pay(string Booking, decimal Amount);

public sealed record ChargeCard(string Booking, decimal Amount);

public sealed record Charged(string Booking, bool IsApproved);

public sealed record StateOf(string Booking) : IRaftQuery<string?>;

public sealed class Payments : TransactionalStateMachine
{
    public Payments()
    {
        var bookings = Table<string, string>("bookings");
        var charges = Outbox<ChargeCard>(onFailure: (charge, error) => bookings[charge.Booking] = "stuck");
        Command((Pay c) =>
        {
            if (bookings.TryAdd(c.Booking, "paying")) charges.Send(new ChargeCard(c.Booking, c.Amount), key: c.Booking);
        });
        Command((Charged c) => bookings[c.Booking] = c.IsApproved ? "paid" : "declined");
        Query((StateOf q) => bookings.GetValueOrDefault(q.Booking));
    }
}

/// <summary>Runs the examples of docs/timers.md and docs/outbox.md.</summary>
public sealed class ActionExamples
{
    [Fact]
    public void A_hold_expires_unless_it_is_confirmed()
    {
        using var holds = new MachineTester<Holds>();
        holds.Apply(new Hold("A1")).ShouldBeTrue();
        holds.AdvanceTime(TimeSpan.FromMinutes(10));   // fires what is due
        holds.Apply(new Hold("A1")).ShouldBeTrue();

        holds.Apply(new Confirm("A1"));
        holds.AdvanceTime(TimeSpan.FromDays(1));
        holds.Apply(new Hold("A1")).ShouldBeFalse();
    }

    [Fact]
    public void A_payment_ends_with_its_result_or_its_failure()
    {
        using var payments = new MachineTester<Payments>();
        payments.Apply(new Pay("o1", 20));
        payments.Deliver((ChargeCard charge) => new Charged(charge.Booking, IsApproved: true));
        payments.Query(new StateOf("o1")).ShouldBe("paid");

        payments.Apply(new Pay("o2", 20));
        payments.Deliver<ChargeCard>(_ => throw new IOException("down")).ShouldBe(1);
        payments.Query(new StateOf("o2")).ShouldBe("stuck");
        payments.Outbox<ChargeCard>().ShouldBeEmpty();
    }
}

using AkkaRaft.Serialization;

namespace AkkaRaft.Simulation.Tests.Deployments;

public sealed record Place(int Id, string Mail, int Euros);

public sealed record Gift(int Id);

public sealed record Describe(int Id) : IRaftQuery<string>;

/// <summary>Builds of one application: the deployed one, and what a next one may get right or wrong.</summary>
internal static class Shops
{
    public sealed record Order(int Id, string Mail, int Euros, DateTimeOffset At);

    [Formerly("AkkaRaft.Simulation.Tests.Deployments.Shops+Order")]
    public sealed record Forgetful(int Id, string Mail, int Price, DateTimeOffset At);

    [Formerly("AkkaRaft.Simulation.Tests.Deployments.Shops+Order")]
    public sealed record Renamed(int Id, string Mail, [Formerly("Euros")] int Price, DateTimeOffset At);

    [Formerly("AkkaRaft.Simulation.Tests.Deployments.Shops+Order")]
    public sealed record Kept(int Id, string Mail, int Euros, DateTimeOffset At, int KeepDays = 0);

    [Formerly("AkkaRaft.Simulation.Tests.Deployments.Shops+Order")]
    public sealed record Insistent(int Id, string Mail, int Euros, DateTimeOffset At, int KeepDays);

    [Formerly("AkkaRaft.Simulation.Tests.Deployments.Shops+Order")]
    public sealed record Mangled(short Id, string Address, short Euros, DateTimeOffset At);

    /// <summary>Has the versions 1 and 3, so that a step can come late.</summary>
    public static Shop<Order> Deployed(Action<Shop<Order>>? more = null, string table = "orders") =>
        new(table, (c, at) => new Order(c.Id, c.Mail, c.Euros, at), order => $"{order.Euros} euros", shop =>
        {
            shop.Orders.UniqueIndex("mail", order => order.Mail);
            more?.Invoke(shop);
        });

    public static Shop<Order> WithSelector(Func<Order, string?> selector, string source, int revision = 1) =>
        new("orders", (c, at) => new Order(c.Id, c.Mail, c.Euros, at), order => $"{order.Euros} euros",
            shop => shop.Orders.UniqueIndex("mail", selector, revision, source));

    public static Shop<Forgetful> ForgetsFormerly(Action<Shop<Forgetful>>? more = null) =>
        new("orders", (c, at) => new Forgetful(c.Id, c.Mail, c.Euros, at), order => $"{order.Price} euros", more);

    /// <summary>Has a renamed member, two narrowed ones and a changed selector.</summary>
    public static Shop<Mangled> Mangles() =>
        new("orders", (c, at) => new Mangled((short)c.Id, c.Mail, (short)c.Euros, at), order => $"{order.Euros} euros",
            shop => shop.Orders.UniqueIndex("mail", order => order.Address));

    public static Shop<Renamed> Renames() =>
        new("orders", (c, at) => new Renamed(c.Id, c.Mail, c.Euros, at), order => $"{order.Price} euros");

    public static Shop<Kept> Keeps(Action<Shop<Kept>>? more = null) =>
        new("orders", (c, at) => new Kept(c.Id, c.Mail, c.Euros, at, 30), order => $"{order.Euros} euros", more);

    public static Shop<Insistent> Insists() =>
        new("orders", (c, at) => new Insistent(c.Id, c.Mail, c.Euros, at, 30), order => $"{order.Euros} euros");

    /// <summary>Stores cents where the deployed build has euros, and has a new command.</summary>
    public static Shop<Order> InCents(Action? beforeStep = null) =>
        new("orders", (c, at) => new Order(c.Id, c.Mail, 100 * c.Euros, at), order => $"{order.Euros} cents", shop =>
        {
            shop.TakeGifts();
            shop.Step(4, () =>
            {
                beforeStep?.Invoke();
                foreach (var (id, order) in shop.Orders) shop.Orders[id] = order with { Euros = 100 * order.Euros };
            });
        });
}

internal sealed class Shop<TOrder> : TransactionalStateMachine
{
    public Shop(string table, Func<Place, DateTimeOffset, TOrder> create, Func<TOrder, string> describe,
        Action<Shop<TOrder>>? more = null)
    {
        Orders = Table<int, TOrder>(table);
        Version(3);
        Command((Place c) =>
        {
            // A negative id places that many orders.
            foreach (var id in c.Id < 0 ? Enumerable.Range(100, -c.Id) : [c.Id])
                Orders[id] = create(c with { Id = id, Mail = c.Id < 0 ? $"{id}" : c.Mail }, Clock.GetUtcNow());
        });
        Query((Describe q) => Orders.TryGetValue(q.Id, out var order) ? describe(order) : "none");
        more?.Invoke(this);
    }

    public Table<int, TOrder> Orders { get; }

    public void Step(int number, Action step) => Migration(number, step);

    public void NoStep(int number) => Version(number);

    public void Rename(string from, string to) => RenameTable(from, to);

    public void WithholdGifts(TimeSpan wait) => ReportWaitAfterRestore(wait, "all gifts", "They may have been sent.");

    public void Remind() => Command((Gift c) => After(1.Seconds(), "later", new Place(c.Id, "timer", 1)));

    public void TakeGifts() => Command((Gift c) => Orders.Remove(c.Id));
}

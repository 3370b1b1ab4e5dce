using AkkaRaft.Simulator;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>Steps that use a tracked table while they rename or drop tables.</summary>
public sealed class TrackedStepTests
{
    [Fact]
    public void Changes_in_place_are_stored_before_and_after_the_rename()
    {
        using var tester = Migrated("amounts", stock => stock.Items.Find("a")?.Count += 10,
            stock => stock.Items.Find("a")?.Count += 100, stock =>
            {
                stock.Rename("values", "amounts");
                stock.Items.Find("a")?.Count += 1000;
            });

        tester.Query(new Get("a")).ShouldBe(1111);
    }

    [Fact]
    public void A_scan_notices_a_replaced_row_although_a_table_was_dropped_meanwhile()
    {
        var error = Should.Throw<Exception>(() => Migrated("values", stock =>
        {
            foreach (var item in stock.Items.Values)
            {
                stock.Items["b"] = new Item("b") { Count = item.Count + 1 };
                stock.Drop("other");
            }
        }));

        error.Message.ShouldContain("changed since the scan began");
    }

    static MachineTester<Stock> Migrated(string table, params Action<Stock>[] steps)
    {
        using var old = new MachineTester<Stock>(() => new Stock("values", []));
        old.Apply(new Put("a", 1));
        old.Apply(new Put("b", 1));
        var next = new MachineTester<Stock>(() => new Stock(table, steps), version: 1);
        next.Restore(old.Snapshot());
        next.Upgrade();
        return next;
    }

    public sealed record Item(string Name)
    {
        public int Count { get; set; }
    }

    sealed class Stock : TransactionalStateMachine
    {
        public Stock(string table, Action<Stock>[] steps)
        {
            Items = Table(table, (Item item) => item.Name);
            Command((Put put) => Items.Add(new Item(put.Key) { Count = put.Value }));
            Query((Get get) => Items[get.Key].Count);
            foreach (var (number, step) in steps.Index()) Migration(number + 2, () => step(this));
        }

        public TrackedTable<string, Item> Items { get; }

        public void Rename(string from, string to) => RenameTable(from, to);

        public void Drop(string name) => DropTable(name);
    }
}

using System.Collections.Immutable;
using AkkaRaft.Serialization;

namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>The schema as a file, and that its comparison agrees with the reader of rows.</summary>
public sealed class SchemaFileTests : IDisposable
{
    readonly string _path = Path.Combine(Path.GetTempPath(), $"schema-{Guid.NewGuid():N}.txt");

    public enum Color { Red, Grey }

    public enum MoreColors { Blue, Red, [Formerly("Grey")] Gray }

    public enum FewerColors { Red }

    public void Dispose() => File.Delete(_path);

    [Fact]
    public void Members_of_other_types_are_judged_as_the_reader_reads_them()
    {
        Agrees<int, long>(int.MaxValue, true);
        Agrees<int, decimal?>(int.MinValue, true);
        Agrees<float, double>(float.MaxValue, true);
        Agrees<long, int>(long.MaxValue, false);
        Agrees<long, double>(long.MaxValue, false);
        Agrees<decimal, long>(0.5m, false);
        Agrees<int?, int>(null, false);
        Agrees<int, string>(1, false);
        Agrees<string, Guid>("text", false);
        Agrees<Guid, string>(Guid.Empty, true);
        Agrees<Color, MoreColors>(Color.Grey, true);
        Agrees<Color, FewerColors>(Color.Grey, false);
    }

    [Fact]
    public void Containers_are_judged_as_the_reader_reads_them()
    {
        Agrees<List<int>, HashSet<long>>([1, 1], false);
        Agrees<HashSet<int>, SortedSet<long>>([1], true);
        Agrees<List<int>?, ImmutableArray<int>>(null, false);
        Agrees<int[], ImmutableList<int>>([1], true);
        Agrees<List<long>, List<int>>([long.MaxValue], false);
        Agrees<List<int>, int>([1], false);
        RowsAgree<Bytes, Box<ReadOnlyMemory<byte>>>(new([1]), true);
        Agrees<Dictionary<string, List<Color>>, IReadOnlyDictionary<string, MoreColors[]>>(
            new() { ["a"] = [Color.Grey] }, true);
        Agrees<Dictionary<string, (int, Color)>, Dictionary<string, (int, FewerColors)>>(
            new() { ["a"] = (1, Color.Grey) }, false);
    }

    [Fact]
    public void Objects_are_judged_as_the_reader_reads_them()
    {
        var plain = new Plain { Name = "ann" };
        Agrees<Plain, Backed>(plain, true);
        Agrees<Plain, Tagged>(plain, true);
        Agrees<Plain, Entity>(plain, true);
        Agrees<Plain, Titled>(plain, false);
        Agrees<List<Plain>, List<Titled>>([plain], false);
        Agrees<Payment, Payment>(new Card("1"), true);
        Agrees<Payment, Plain>(new Card("1"), false);
    }

    [Fact]
    public void Rows_of_other_types_are_judged_as_the_reader_reads_them()
    {
        RowsAgree<int, long>(int.MaxValue, true);
        RowsAgree<Guid, string>(Guid.Empty, false);
        RowsAgree<List<int>, List<long>>([1], false);
        RowsAgree<List<int>, IReadOnlyList<int>>([1], true);
        RowsAgree<Plain, Backed>(new Plain(), true);
        RowsAgree<Plain, Payment>(new Plain(), false);
    }

    [Fact]
    public void The_file_shows_each_stored_member_and_a_change_fails_once()
    {
        using var tester = new MachineTester<Customers>();

        Should.Throw<SchemaChangedException>(() => tester.VerifySchema(_path)).IsCompatible.ShouldBeTrue();

        File.ReadAllText(_path).Replace($"{typeof(SchemaFileTests).FullName}+", "").ShouldBe("""
            versions
              version 1

            table "customers"
              key: Int32
              row: Customer
              index "name", revision 1: customer => customer.Name
              type Card
                Number: String, required
              type Customer
                Id: Int32  # default 0
                Name formerly Title: String  # default ""
                Pays: Payment  # default null
                Shouted: String  # default null
                _securityCode: Int32?  # default null
              type Payment
                has the subtype Card
                is abstract

            table "purchases"
              key: Int32
              row: Purchase
              type Card
                Number: String, required
              type Customer
                Id: Int32  # default 0
                Name formerly Title: String  # default ""
                Pays: Payment  # default null
                Shouted: String  # default null
                _securityCode: Int32?  # default null
              type Payment
                has the subtype Card
                is abstract
              type Purchase
                Buyer: Customer, required

            """.ReplaceLineEndings("\n"));
        File.WriteAllText(_path, File.ReadAllText(_path).ReplaceLineEndings("\r\n"));
        tester.VerifySchema(_path);
    }

    [Fact]
    public void The_file_shows_the_defaults_and_one_of_release_0_6_gains_them_without_failing()
    {
        Verify(() => new Rows<Defaulted>(new(0)));
        var text = File.ReadAllText(_path);

        text[text.IndexOf("    Created", StringComparison.Ordinal)..].ShouldBe("""
                Created: DateTime  # default varies
                Id: Int32, required
                IsLarge: Boolean  # default computed {"0":false,"1":false,"100":false}
                Lifetime: TimeSpan  # default "30.00:00:00"
                Note: String  # default "a: b"
                Rate: Int32  # default 19
                Tags: List<String>  # default []
                Year: Int32  # default varies

            """.ReplaceLineEndings("\n"));
        File.WriteAllText(_path, System.Text.RegularExpressions.Regex.Replace(text, "  # .*", ""));
        using var tester = new MachineTester<Rows<Defaulted>>(() => new Rows<Defaulted>(new(0)));
        tester.VerifySchema(_path);
        File.ReadAllText(_path).ShouldBe(text);
    }

    [Fact]
    public void A_wrong_build_fails_with_its_remedy_and_leaves_the_file()
    {
        Verify(() => Shops.Deployed());
        var text = File.ReadAllText(_path);

        Verify(() => Shops.ForgetsFormerly()).Message.ShouldContain("[Formerly(\"Euros\")]");
        Verify(() => Shops.WithSelector(order => order.Mail, "edited")).Message.ShouldContain("revision: 2");
        Verify(() => Shops.Deployed(table: "other")).Message.ShouldContain("RenameTable");
        Verify(() => Shops.Deployed(shop => shop.Step(2, () => { }))).Message.ShouldContain("never run");

        File.ReadAllText(_path).ShouldBe(text);
        Verify(() => Shops.Deployed(shop => shop.Step(4, () => shop.Rename("orders", "other")), table: "other"))
            .IsCompatible.ShouldBeTrue();
    }

    [Fact]
    public void A_build_without_the_last_deployed_step_does_not_fit()
    {
        Verify(() => Shops.InCents());

        Verify(() => Shops.Deployed()).Message.ShouldContain("Version(4)");
    }

    [Fact]
    public void A_file_with_a_merge_conflict_is_not_overwritten()
    {
        File.WriteAllText(_path, "<<<<<<< HEAD\n");

        Verify(() => Shops.Deployed()).Message.ShouldContain("not a schema file");

        File.ReadAllText(_path).ShouldBe("<<<<<<< HEAD\n");
    }

    SchemaChangedException Verify<T>(Func<T> make) where T : RaftStateMachine
    {
        using var tester = new MachineTester<T>(make);
        return Should.Throw<SchemaChangedException>(() => tester.VerifySchema(_path));
    }

    void Agrees<TOld, TNew>(TOld value, bool isReadable) => RowsAgree<Box<TOld>, Box<TNew>>(new(value), isReadable);

    void RowsAgree<TOld, TNew>(TOld row, bool isReadable)
    {
        var change = $"{typeof(TOld)} as {typeof(TNew)}";
        using var old = new MachineTester<Rows<TOld>>(() => new Rows<TOld>(row));
        using var next = new MachineTester<Rows<TNew>>(() => new Rows<TNew>(default!));
        old.Apply(new Gift(1));
        next.Restore(old.Snapshot());
        File.Delete(_path);
        Should.Throw<SchemaChangedException>(() => old.VerifySchema(_path));

        (Record.Exception(() => next.Query(new Describe(1))) is null).ShouldBe(isReadable, $"reading {change}");
        var changed = (SchemaChangedException?)Record.Exception(() => next.VerifySchema(_path));
        (changed?.IsCompatible ?? true).ShouldBe(isReadable, $"judging {change}: {changed?.Message}");
    }

    public sealed record Box<T>(T Value);

    public sealed record Bytes(byte[] Value);

    public abstract record Payment;

    public sealed record Card(string Number) : Payment;

    public sealed record Purchase([Stored] Customer Buyer);

    public sealed class Defaulted
    {
        public Defaulted(int id, int rate = 19)
        {
            (Id, Rate) = (id, rate);
            Touch();
            IsLarge = id > 100;
            Note = "a: b";
        }

        public int Id { get; }

        public int Rate { get; }

        public bool IsLarge { get; }

        public int Year { get; init; } = ThisYear();

        public TimeSpan Lifetime { get; init; } = TimeSpan.FromDays(30);

        public List<string> Tags { get; } = [];

        public string Note { get; set; }

        public DateTime Created { get; private set; }

        static int ThisYear() => DateTime.UtcNow.Year;

        void Touch() => Created = DateTime.UtcNow.Date;
    }

    public sealed class Plain
    {
        public string Name { get; set; } = "";
    }

    public sealed class Backed
    {
        readonly string _name = "";

        public int Length => _name.Length;
    }

    public sealed class Tagged
    {
        public string Name { get; set; } = "";

        public List<string> Tags => field ??= [];
    }

    /// <summary>As in EF Core: only its private constructor can supply the new member.</summary>
    public sealed class Entity
    {
        public Entity(string text) => Name = text;

        Entity() { }

        public string Name { get; private set; } = "";

        public int Visits { get; set; }
    }

    public sealed class Titled
    {
        public string Title { get; set; } = "";
    }

    public sealed class Customer
    {
        int? _securityCode;

        public int Id { get; set; }

        [Formerly("Title")]
        public string Name { get; set; } = "";

        public Payment? Pays { get; set; }

        [Stored]
        public string Shouted => field ??= Name.ToUpperInvariant();

        public bool Remember(int code) => (_securityCode ??= code) == code;
    }

    sealed class Customers : TransactionalStateMachine
    {
        public Customers()
        {
            Table("customers", (Customer customer) => customer.Id).Index("name", customer => customer.Name);
            Table<int, Purchase>("purchases");
        }
    }

    sealed class Rows<T> : TransactionalStateMachine
    {
        public Rows(T row)
        {
            var rows = Table<int, T>("rows");
            Command((Gift c) => { rows[c.Id] = row; });
            Query((Describe q) => $"{rows[q.Id]}");
        }
    }
}

using System.ComponentModel.DataAnnotations;
using System.ComponentModel.DataAnnotations.Schema;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>Types whose declaration shows that their values would not come back as their authors expect.</summary>
public sealed class RefusedTypeTests
{
    [Theory]
    [InlineData(typeof(Standing), "Standing.Blocked")]
    [InlineData(typeof(List<HasOnlyEquals>), "HasOnlyEquals.Zero")]
    [InlineData(typeof(Dictionary<HashInConstructor, int>), "HashInConstructor._code")]
    [InlineData(typeof(HashOnDemand<int>), "HashOnDemand._code")]
    [InlineData(typeof(HashNeverRestored), "HashNeverRestored._code")]
    [InlineData(typeof(CachedTotal), "CachedTotal.Total")]
    [InlineData(typeof(CachedList), "CachedList._sorted")]
    [InlineData(typeof(Login), "Login.Pin")]
    [InlineData(typeof(Card), "Card.SecurityCode")]
    [InlineData(typeof(BackedSecret), "BackedSecret._pin")]
    [InlineData(typeof(Token), "Token.Text")]
    [InlineData(typeof(Payment), "Voucher.Code")]
    [InlineData(typeof(Versioned), "Versioned.RowVersion")]
    public void The_start_refuses_a_type_and_names_the_member(Type type, string member) =>
        Should.Throw<ArgumentException>(() => Start(type)).Message.ShouldContain(member);

    [Theory]
    [InlineData(typeof(Currency))]
    [InlineData(typeof(HasHashByName))]
    [InlineData(typeof(HashRecomputed))]
    [InlineData(typeof(InvalidatedTotal))]
    [InlineData(typeof(ListOnDemand))]
    [InlineData(typeof(Note))]
    [InlineData(typeof(Marked))]
    [InlineData(typeof(Defaults))]
    public void A_type_that_comes_back_or_says_what_is_meant_is_accepted(Type type) => Start(type);

    [Fact]
    public void One_error_lists_all_faults_and_a_node_refuses_to_start_with_it()
    {
        using var cluster = new SimulatedCluster(
            1, new ClusterOptions { StateMachine = () => new Keeper<(Login, Standing)>() });

        Should.Throw<Exception>(() =>
        {
            cluster.Start();
            cluster.RunFor(5.Seconds());
        }).ToString().ShouldMatch(@"(?s)Login\.Pin.*Standing\.Blocked");
    }

    [Fact]
    [Slow]
    public void The_lines_in_the_error_make_an_enumeration_class_equal_to_its_instances()
    {
        const string Source = """
            using System;
            public sealed class Standing(int id, string name)
            {
                public static readonly Standing Good = new(1, "good"), Blocked = new(2, "blocked");
                readonly int _id = id;
                public string Name { get; } = name;
                public override string ToString() => $"{this == Good} {this == Blocked}";
                // lines
            }
            """;
        var error = Should.Throw<ArgumentException>(() => Start(Compiled(Source))).Message;

        var type = Compiled(Source.Replace("// lines",
            string.Join('\n', error.Split('\n').Where(line => line.StartsWith("    ", StringComparison.Ordinal)))));

        typeof(Keepers).GetMethod(nameof(Keepers.Stored))!.MakeGenericMethod(type)
            .Invoke(null, [type.GetField("Blocked")!.GetValue(null)])!.ToString().ShouldBe("False True");

        static Type Compiled(string source) => Shrinking.ScriptCompiler.Compile(source).GetType("Standing")!;
    }

    [Fact]
    public void A_type_of_another_library_is_marked_or_converted_in_code()
    {
        Start(typeof(Login), types => types.Changed(typeof(Login), "Pin", new StoredAttribute()));
        Start(typeof(Standing), types => types.Changed(typeof(Standing), null, new StoredAttribute()));
        Start(typeof(Card), types => types.Register<CardConverter>());
    }

    [Fact]
    public void A_member_that_holds_a_row_of_a_tracked_table_is_refused()
    {
        Should.Throw<ArgumentException>(() => new MachineTester<Shop<Purchase>>())
            .Message.ShouldMatch("Purchase.Buyers .*\"customers\"");
        Should.Throw<ArgumentException>(() => new MachineTester<Staff>()).Message.ShouldContain("Employee.Manager");

        new MachineTester<Shop<Receipt>>().Dispose();
        new MachineTester<Shop<Customer>>().Dispose();
    }

    static void Start(Type type, Action<PayloadTypes>? types = null) => new MachineTester<RaftStateMachine>(
        () => (RaftStateMachine)Activator.CreateInstance(typeof(Keeper<>).MakeGenericType(type))!,
        types: types).Dispose();

    sealed class Standing(string name)
    {
        public static Standing Blocked { get; } = new("blocked");

        public string Name { get; } = name;
    }

    sealed class HasOnlyEquals(int amount)
    {
        public static readonly HasOnlyEquals Zero = new(0);

        public int Amount { get; } = amount;

        public override bool Equals(object? obj) => obj is HasOnlyEquals other && other.Amount == Amount;

        public override int GetHashCode() => Amount;
    }

    sealed record Currency(string Code)
    {
        public static readonly Currency Euro = new("EUR");
    }

    [Stored]
    sealed class Defaults
    {
        public static readonly Defaults Standard = new();
    }

    sealed class HashInConstructor(string name)
    {
        readonly int _code = HashCode.Combine(name);

        public override int GetHashCode() => _code;
    }

    sealed class HashOnDemand<T>(T name)
    {
        int? _code;

        public override int GetHashCode() => _code ??= HashCode.Combine(name);
    }

    sealed class HashNeverRestored(string name)
    {
        [NonSerialized]
        readonly int _code = HashCode.Combine(name);

        public override int GetHashCode() => _code;
    }

    sealed class HashRecomputed(string name)
    {
        [NonSerialized]
        int? _hash;

        public override int GetHashCode() => _hash ??= HashCode.Combine(name);
    }

    sealed class HasHashByName(long contentHash)
    {
        public long ContentHash { get; } = contentHash;

        public override int GetHashCode() => ContentHash.GetHashCode();
    }

    sealed record CachedTotal(List<int> Lines)
    {
        public int? Total => field ??= Lines.Sum();
    }

    sealed class CachedList
    {
        List<int>? _sorted;

        public List<int> Lines { get; } = [];

        public IReadOnlyList<int> Sorted => _sorted ??= [.. Lines.Order()];
    }

    sealed class InvalidatedTotal
    {
        readonly List<int> _lines = [];
        int? _total;

        public int Total => _total ??= _lines.Sum();

        public void Add(int line)
        {
            _lines.Add(line);
            _total = null;
        }
    }

    sealed class ListOnDemand
    {
        public List<int> Tags => field ??= [];
    }

    sealed record Login([property: JsonIgnore] string Pin);

    sealed class Card
    {
        [NotMapped]
        public string? SecurityCode { get; set; }
    }

    sealed class CardConverter : IPayloadConverter<Card, bool>
    {
        public bool ToStored(Card value) => true;

        public Card FromStored(bool stored) => new();
    }

    sealed class BackedSecret
    {
        string _pin = "";

        [IgnoreDataMember]
        public string Pin { get => _pin; set => _pin = value.Trim(); }
    }

    sealed record Token([property: Newtonsoft.Json.JsonIgnore] string Text);

    abstract record Payment;

    sealed record Voucher([property: JsonIgnore] string Code) : Payment;

    sealed record Versioned([property: Timestamp] byte[] RowVersion);

    sealed record Note([property: JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)] string? Text)
    {
        [JsonIgnore]
        public bool IsEmpty => Text is null;
    }

    sealed record Marked([property: JsonIgnore][Stored] string PasswordHash)
    {
        string _salt = "";

        [JsonIgnore]
        [Stored]
        public string Salt { get => _salt; set => _salt = value.Trim(); }

        [NotMapped]
        [field: NonSerialized]
        public string? Password { get; set; }
    }

    sealed class Customer
    {
        public int Credit { get; set; }
    }

    sealed record Purchase(List<Customer> Buyers);

    sealed record Receipt([Stored] Customer BuyerAtTheTime);

    sealed class Employee
    {
        public Employee? Manager { get; set; }
    }

    sealed class Shop<T> : TransactionalStateMachine
    {
        public Shop()
        {
            Table("customers", (Customer _) => 1);
            Table<int, T>("others");
        }
    }

    sealed class Staff : TransactionalStateMachine
    {
        public Staff() => Table("employees", (Employee _) => 1);
    }
}

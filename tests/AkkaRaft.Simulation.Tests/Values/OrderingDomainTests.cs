using AkkaRaft.Simulation.Tests.Shrinking;

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>
/// An aggregate in the style of domain-driven samples for EF Core: a base class for entities, private fields, a value
/// object, an enumeration class and domain events. The test applies what the error says to the source.
/// </summary>
public sealed class OrderingDomainTests
{
    const string Source = """
        using System;
        using System.Collections.Generic;
        using System.ComponentModel.DataAnnotations.Schema;
        using System.Linq;
        using AkkaRaft;

        public interface IDomainEvent;
        public sealed record OrderPaid(Order Order) : IDomainEvent;

        public abstract class Entity
        {
            int? _knownHash;
            List<IDomainEvent>? _events;

            public virtual int Id { get; protected set; }
            [NotMapped] public IReadOnlyCollection<IDomainEvent> Events => _events ?? [];

            protected void Raise(IDomainEvent raised) => (_events ??= []).Add(raised);
            public override bool Equals(object? obj) => obj?.GetType() == GetType() && ((Entity)obj).Id == Id;
            public override int GetHashCode() => _knownHash ??= HashCode.Combine(Id);
        }

        public abstract class Enumeration(int id, string name)
        {
            // operators
            public int Id { get; private set; } = id;
            public string Name { get; private set; } = name;

            public override bool Equals(object? obj) => obj?.GetType() == GetType() && ((Enumeration)obj).Id == Id;
            public override int GetHashCode() => Id;
        }

        public sealed class OrderStatus(int id, string name) : Enumeration(id, name)
        {
            public static OrderStatus Placed = new(1, "placed"), Paid = new(2, "paid");
        }

        public abstract class ValueObject
        {
            protected abstract IEnumerable<object> Parts();
            public override bool Equals(object? obj) => obj is ValueObject it && Parts().SequenceEqual(it.Parts());
            public override int GetHashCode() => Parts().Aggregate(0, HashCode.Combine);
        }

        public sealed class Address : ValueObject
        {
            public Address(string street) => Street = street;
            public string Street { get; private set; }
            protected override IEnumerable<object> Parts() => [Street];
        }

        public sealed class Line : Entity
        {
            int _units;

            public Line(int product) => Id = product;
            public int Units => _units;
            public void Add(int units) => _units += units;
        }

        public sealed class Order : Entity
        {
            readonly List<Line> _lines = [];

            public Order(int id, Address address) => (Id, Billing, Shipping) = (id, address, address);
            public Address Billing { get; private set; }
            public Address Shipping { get; private set; }
            public OrderStatus Status { get; private set; } = OrderStatus.Placed;
            public OrderStatus FirstStatus { get; } = OrderStatus.Placed;
            public IReadOnlyCollection<Line> Lines => _lines.AsReadOnly();

            public void Add(int product, int units)
            {
                if (!_lines.Contains(new Line(product))) _lines.Add(new Line(product));
                _lines.Single(line => line.Id == product).Add(units);
            }

            public void Pay()
            {
                if (Status != OrderStatus.Placed) return;
                Status = OrderStatus.Paid;
                Raise(new OrderPaid(this));
            }
        }

        public sealed class Ordering : TransactionalStateMachine
        {
            public Ordering()
            {
                var orders = Table("orders", (Order order) => order.Id);
                Command((string step) =>
                {
                    if (step == "place") orders.Add(new Order(1, new Address("Elm St")));
                    var order = orders[1];
                    if (step == "add") order.Add(7, 2);
                    if (step == "pay") order.Pay();
                    return $"{order.Status.Name}, {order.Lines.Sum(line => line.Units)} units, "
                        + $"{order.Events.Count} events, {order.Billing.Equals(order.Shipping)}";
                });
            }
        }
        """;

    [Fact]
    [Slow]
    public void The_domain_works_after_the_changes_that_the_error_shows()
    {
        var error = Should.Throw<ArgumentException>(() => Start(Source)).Message;
        error.ShouldMatch(@"Entity\._knownHash .*\[NonSerialized\]");
        error.ShouldMatch(@"Entity\._events .*\[NonSerialized\]");
        error.ShouldContain("Add these lines to Enumeration:");
        error.ShouldContain("keep it [Stored] for one more release");
        var operators = error.Split('\n').Where(line => line.Contains("public static bool operator"));

        using var tester = Start(Source.Replace("// operators", string.Join('\n', operators))
            .Replace("int? _knownHash;", "[NonSerialized] int? _knownHash;")
            .Replace("List<IDomainEvent>? _events;", "[NonSerialized] List<IDomainEvent>? _events;"));

        tester.Apply("place").ShouldBe("placed, 0 units, 0 events, True");
        tester.Apply("add");
        tester.Restore(tester.Snapshot());
        tester.Apply("add").ShouldBe("placed, 4 units, 0 events, True");
        tester.Apply("pay").ShouldBe("paid, 4 units, 1 events, True");
        tester.Apply("pay").ShouldBe("paid, 4 units, 0 events, True");
    }

    static MachineTester<RaftStateMachine> Start(string source)
    {
        var domain = ScriptCompiler.Compile(source);
        return new(() => (RaftStateMachine)domain.CreateInstance("Ordering")!);
    }
}

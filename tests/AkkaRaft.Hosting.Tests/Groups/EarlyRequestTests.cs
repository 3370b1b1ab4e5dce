using System.Collections.Immutable;
using AkkaRaft.Hosting.Starting;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class EarlyRequestTests : HostedTest
{
    [Fact]
    public async Task A_request_before_the_start_has_the_values_of_its_call()
    {
        var host = App.Build(akka => akka.WithRaft<Adder>(App.Alone()));
        var raft = host.Services.GetRequiredService<IRaft<Adder>>();
        var line = new Line { Count = 1 };
        var basket = new Basket([line], new(StringComparer.OrdinalIgnoreCase) { ["a"] = line }, [line], (line, [1]));
        Task<int>[] calls =
        [
            raft.Propose<int>(basket, HostedApp.Patience),
            raft.Propose<int>(new Buy(basket).WithIdempotencyKey("key"), HostedApp.Patience),
            raft.Query<int>(new Quote(basket), timeout: HostedApp.Patience),
        ];

        (line.Count, basket.Pair.Bytes[0]) = (100, 100);
        basket.Lines.Clear();
        basket.Named.Clear();
        await host.StartAsync();

        (await Task.WhenAll(calls)).ShouldBe([5, 5, 5]);
    }

    [Fact]
    public void A_copy_keeps_cycles_and_the_identity_of_immutable_objects()
    {
        var cycle = new List<object> { new Currency("EUR"), new Uri("urn:a"), Akka.Actor.ActorRefs.Nobody };
        cycle.Add(cycle);

        var copy = RequestCopy.Of(cycle).ShouldBeOfType<List<object>>();

        copy.Zip(cycle, ReferenceEquals).ShouldBe([true, true, true, false]);
        copy[3].ShouldBeSameAs(copy);
    }

    [Fact]
    public void A_static_instance_stays_itself_although_it_has_a_setter()
    {
        Unit[] units = [Unit.Meter, new Unit()];

        RequestCopy.Of(units).ShouldBeOfType<Unit[]>().Zip(units, ReferenceEquals).ShouldBe([true, false]);
    }

    [Fact]
    public void The_elements_of_a_multidimensional_array_are_copied()
    {
        var line = new Line { Count = 1 };
        var copy = RequestCopy.Of(new[,] { { line, line, line }, { line, new Line(), line } });

        line.Count = 100;

        copy.ShouldBeOfType<Line[,]>().Cast<Line>().Select(one => one.Count).ShouldBe([1, 1, 1, 1, 0, 1]);
    }

    public sealed record Currency(string Code);

    public sealed class Unit
    {
        public static Unit Meter { get; } = new() { Symbol = "m" };

        public string Symbol { get; private set; } = "";
    }

    [Stored]
    public sealed class Line
    {
        public int Count { get; set; }
    }

    public sealed record Basket(List<Line> Lines, Dictionary<string, Line> Named, ImmutableList<Line> Fixed,
        (Line Line, byte[] Bytes) Pair);

    public sealed record Buy(Basket Basket) : IRaftCommand<int>;

    public sealed record Quote(Basket Basket);

    public sealed class Adder : TransactionalStateMachine
    {
        public Adder()
        {
            Command((Basket basket) => Sum(basket));
            Command((Buy buy) => Sum(buy.Basket));
            Query((Quote quote) => Sum(quote.Basket));
        }

        static int Sum(Basket of) =>
            of.Lines[0].Count + of.Named["A"].Count + of.Fixed[0].Count + of.Pair.Line.Count + of.Pair.Bytes[0];
    }
}

using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Clients read a machine's own answer types without configuration.</summary>
public sealed class ResultTypeTests
{
    public sealed record Reserve(string Item, int Count);

    public sealed record Cancel(int Number);

    public sealed record Find(int Number);

    public sealed record ListAll;

    public sealed record Position(string Item, int Count);

    public sealed record Reservation(int Number, List<Position> Positions, Position? Largest);

    public sealed record ReserveResult(bool IsDone, Reservation? Reservation);

    public sealed class Shop : RaftStateMachine
    {
        readonly SortedDictionary<int, Reservation> _all = [];
        int _last;

        public Shop()
        {
            Command<Reserve, ReserveResult>(reserve =>
            {
                if (reserve.Count > 3) return new ReserveResult(false, null);
                var position = new Position(reserve.Item, reserve.Count);
                _all.Add(++_last, new Reservation(_last, [position], position));
                return new ReserveResult(true, _all[_last]);
            });
            Command<Cancel, Reservation?>(cancel => _all.Remove(cancel.Number, out var gone) ? gone : null);
            Query<Find, Reservation?>(find => _all.GetValueOrDefault(find.Number));
            Query<ListAll, List<Reservation>>(_ => [.. _all.Values]);
        }
    }

    public sealed class ShopModel : SequentialModel<string>
    {
        public static readonly ShopModel Instance = new();

        // The last number, then the reservations as number:item*count.
        public override string Initial => "0";

        public override (string State, object? Output) Apply(string state, object input)
        {
            var parts = state.Split(' ');
            var next = int.Parse(parts[0]) + 1;
            return input switch
            {
                Reserve { Count: > 3 } => (state, new ReserveResult(false, null)),
                Reserve reserve =>
                    (string.Join(' ', [$"{next}", .. parts.Skip(1), $"{next}:{reserve.Item}*{reserve.Count}"]),
                    new ReserveResult(true, Of($"{next}:{reserve.Item}*{reserve.Count}"))),
                Cancel cancel => (string.Join(' ', parts.Where(part => !part.StartsWith($"{cancel.Number}:"))),
                    Found(cancel.Number)),
                Find find => (state, Found(find.Number)),
                _ => (state, parts.Skip(1).Select(Of).ToList()),
            };

            Reservation? Found(int number) => parts.Skip(1).Where(part => part.StartsWith($"{number}:")).Select(Of)
                .SingleOrDefault();
        }

        static Reservation Of(string text)
        {
            var parts = text.Split(':', '*');
            var position = new Position(parts[1], int.Parse(parts[2]));
            return new Reservation(int.Parse(parts[0]), [position], position);
        }
    }

    /// <summary>Its handlers do not declare their answers' type.</summary>
    public sealed class Silent : RaftStateMachine
    {
        public Silent()
        {
            Command<Reserve>(reserve => (object?)new Position(reserve.Item, reserve.Count));
            Command<Cancel>(_ => (object?)0);
            Query<Find>(find => new Position("a", find.Number));
        }
    }

    [Fact, Slow]
    public void Results_of_own_types_come_back_whatever_happens() => Simulate.Seeds(10, cluster => cluster
        .Nodes(3).StateMachine(() => new Shop())
        .Clients(3, random => random.Pick<object>(new Reserve("a", 1), new Reserve("b", 9), new Cancel(2), new Find(1),
        new ListAll()), operationsPerSecond: 20)
        .Faults(Faults.All).For(3.Seconds())
        .Check(history => Linearizability.Of(history, ShopModel.Instance)));

    [Fact]
    public void A_script_sees_the_results_as_they_are()
    {
        using var cluster = Running(new ClusterOptions { StateMachine = () => new Shop() });

        cluster.SendUntilDone(new Reserve("a",
            2)).Result!.Output.ShouldBeOfType<ReserveResult>().Reservation!.Positions.ShouldBe([new Position("a", 2)]);
        cluster.SendUntilDone(new Cancel(9)).Result!.Output.ShouldBeNull();
        cluster.SendUntilDone(new ListAll()).Result!.Output.ShouldBeOfType<List<Reservation>>()
            .Single().Largest.ShouldBe(new Position("a", 2));
    }

    [Fact]
    public void A_type_that_no_handler_declares_is_named_in_the_options()
    {
        using var cluster = Running(new ClusterOptions
            { StateMachine = () => new Silent(), PayloadTypes = [typeof(Position)] });

        cluster.SendUntilDone(new Reserve("a", 2)).Result!.Output.ShouldBe(new Position("a", 2));
        cluster.SendUntilDone(new Find(3)).Result!.Output.ShouldBe(new Position("a", 3));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_type_that_nobody_knows_ends_the_run_at_once_and_says_what_to_write(bool isQuery)
    {
        using var cluster = Running(new ClusterOptions { StateMachine = () => new Silent() });
        var before = cluster.Now;

        var failed = Should.Throw<SimulationFailedException>(() => cluster.SendUntilDone(isQuery ? new Find(3)
            : new Reserve("a", 2)));

        failed.Message.ShouldContain("ResultTypeTests+Position");
        failed.Message.ShouldContain("PayloadTypes = [typeof(Receipt)] in ClusterOptions");
        (cluster.Now - before).ShouldBeLessThan(1.Seconds());
    }

    static SimulatedCluster Running(ClusterOptions options)
    {
        var cluster = new SimulatedCluster(seed: 1, options);
        cluster.Start();
        cluster.RunUntil(LeaderElected);
        return cluster;
    }
}

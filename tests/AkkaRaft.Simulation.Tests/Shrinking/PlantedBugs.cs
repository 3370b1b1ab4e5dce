using System.Collections.Concurrent;
using AkkaRaft.TestKit.Planning;
using AkkaRaft.TestKit.Scenarios;
using AkkaRaft.TestKit.Shrinking;

namespace AkkaRaft.Simulation.Tests.Shrinking;

public sealed record PlantedBug(string Name, string Problem, Action<Scenario> Define)
{
    /// <summary>With faults of all kinds, mostly unrelated.</summary>
    public static readonly PlantedBug[] All =
    [
        new("drifting machine", "state machines differ", cluster => cluster
            .StateMachine(() => new Drifting())
            .Fingerprint(machine => ((Drifting)machine).State)),
        new("throwing machine", "node stopped", cluster => cluster
            .StateMachine(() => new Throwing())),
        new("stale reads", "history", cluster => cluster
            .StateMachine(() => new Forgetful())
            .Check(history => Linearizability.Of(history, Forgetful.Model))),
        new("no answer", "history", cluster => cluster
            .StateMachine(() => new Journaled())
            .Settings(settings => settings.With("max-pending-reads = 30"))
            .Check(history => history.Operations.Any(operation => operation.Outcome == OperationOutcome.Unknown)
                ? Verdict.Failed("An operation's outcome is unknown.")
                : Verdict.Passed)),
        new("no time to heal", "LeaderElected does not come", cluster => cluster
            .StateMachine(() => new Journaled())
            .HealsWithin(1.Milliseconds())),
    ];

    static readonly ConcurrentDictionary<PlantedBug, Lazy<ShrinkResult>> s_shrunk = new();

    internal Scenario Scenario => Simulate.Defined(cluster => Define(cluster
        .Nodes(3)
        .For(5.Seconds())
        .Clients(3, random => random.Chance(0.3) ? new ReadLines() : new AddLine($"line {random.Between(1, 9)}"),
        operationsPerSecond: 10)));

    /// <summary>Shrinking takes seconds, so the tests share one result.</summary>
    internal ShrinkResult Shrunk => s_shrunk.GetOrAdd(this, _ =>
        new(() => Shrinker.Shrink(Scenario, Fail(), Budgets.OfRuns()))).Value;

    internal RunResult Fail()
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var result = new ScenarioRun(Scenario, RunPlanner.Plan(Scenario, seed))
                { ReplayCommand = $"repeat {seed}" }.Go();
            if (result.Failure?.Problem == Problem) return result;
        }

        throw new InvalidOperationException($"No seed from 1 to 20 shows \"{Name}\".");
    }

    public override string ToString() => Name;
}

/// <summary>Forgets its third line on node 2.</summary>
public sealed class Drifting : RaftStateMachine
{
    readonly List<string> _lines = [];
    int _count;

    public Drifting()
    {
        var node = ((ExtendedActorSystem)Context.System).Provider.DefaultAddress.Host;
        Command<AddLine, int>(add =>
        {
            _count++;
            if (_count != 3 || node != "n2") _lines.Add(add.Text);
            return _count;
        });
        Query<ReadLines, string>(_ => State);
    }

    public string State => string.Join(", ", _lines);
}

public sealed class Throwing : RaftStateMachine
{
    readonly HashSet<string> _lines = [];

    public Throwing(Action? onThrow = null)
    {
        Command<AddLine, int>(add =>
        {
            if (_lines.Add(add.Text)) return _lines.Count;
            onThrow?.Invoke();
            throw new InvalidOperationException($"\"{add.Text}\" is there already.");
        });
        Query<ReadLines, string>(_ => string.Join(", ", _lines));
    }
}

/// <summary>Reads lack the last line.</summary>
public sealed class Forgetful : RaftStateMachine
{
    string? _last;
    string? _before;

    public Forgetful()
    {
        Command<AddLine>(add => { (_before, _last) = (_last, add.Text); });
        Query<ReadLines, string?>(_ => _before);
    }

    public static SequentialModel Model { get; } = new RegisterModel(input => input is AddLine add
        ? new RegisterInput.Set(add.Text) : new RegisterInput.Get());
}

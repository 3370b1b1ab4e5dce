using AkkaRaft.Simulator;
using AkkaRaft.StateMachine;
using AkkaRaft.TestKit.Cluster;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Migrations;

/// <summary>A simulated cluster of an old build with the row "a" = 1, whose next build has the test's steps.</summary>
internal sealed class Deployment : ClusterDriver
{
    public Deployment(Action<Shelf> second, Action<Shelf>? third = null,
        Func<RaftSettings, RaftSettings>? settings = null, string table = "values")
    {
        Cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Shelf("values"),
            NextStateMachine = () => new Shelf(table, shelf => Count(shelf, second), third),
            Settings = settings ?? (same => same),
        });
        Cluster.Start();
        Cluster.RunUntil(Upgraded);
        Send(new Put("a", 1));
    }

    public override SimulatedCluster Cluster { get; }

    /// <summary>How often the step of version 2 has begun, on all nodes together.</summary>
    public int Runs { get; private set; }

    public int Follower => (Leader.Number % 3) + 1;

    public IEnumerable<int> Versions => Cluster.AllNodes.Select(node => node.Machine!.Replicated.Version);

    public static long PiecesOf(SimulatedNode node) =>
        node.Machine?.Definition.Tables!.Schema.Find(MigrationPieces.Name)?.Rows.Count ?? 0;

    public object? Send(object input) => Cluster.SendUntilDone(input).Result!.Output;

    public Operation Try(object input)
    {
        var sent = Cluster.Send(input);
        Cluster.RunUntil(sent.Ended);
        return sent.Result!;
    }

    public void Deploy()
    {
        Cluster.UpgradeAll();
        Settle();
    }

    public void DeployUntil(Func<bool> holds)
    {
        Cluster.UpgradeAll();
        RunUntil(holds);
    }

    public void DeployUntilPieces() => DeployUntil(() => Cluster.AllNodes.All(node => PiecesOf(node) > 0));

    public void Retry()
    {
        Cluster.World.Clients[0].Run(client => client.Release(RaftHoldKind.Build));
        Settle();
    }

    void Count(Shelf shelf, Action<Shelf> step)
    {
        Runs++;
        step(shelf);
    }
}

public sealed record WhichVersion;

/// <summary>A map, with what steps need.</summary>
internal sealed class Shelf : TransactionalStateMachine
{
    public Shelf(string table, Action<Shelf>? second = null, Action<Shelf>? third = null)
    {
        (Values, Texts, News) = (Table<string, int>(table), Table<int, string>("texts"), ChangeFeed<string>("news"));
        Command<Put>(put => { Values[put.Key] = put.Value; });
        Command((Delete delete) => Values.Remove(delete.Key));
        Query<Get>(get => Values.GetValueOrDefault(get.Key));
        Query((WhichVersion _) => MachineVersion);
        if (second is null) return;

        Migration(2, () => second(this));
        if (third is not null) Migration(3, () => third(this));
        Command((Raise raise) => Values[raise.Key] += raise.Cents);
        Query((Simulator.Read _) => Texts.Count);
    }

    public Table<string, int> Values { get; }

    public Table<int, string> Texts { get; }

    public ChangeFeed<string> News { get; }

    public EntryContext Running => Entry;

    public void Rename(string from, string to) => RenameTable(from, to);

    public void Drop(string name) => DropTable(name);

    public void Later(object command) => After(TimeSpan.Zero, "later", command);

    /// <summary>Writes rows that each need several pieces.</summary>
    public void Fill(int rows, int first = 0)
    {
        for (var i = first; i < first + rows; i++) Texts[i] = new string('x', 200_000);
    }
}

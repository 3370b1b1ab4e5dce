using AkkaRaft.TestKit.Cluster;
using static AkkaRaft.TestKit.Conditions;

namespace AkkaRaft.Simulation.Tests.Indexes;

/// <summary>A simulated cluster with two builds of <see cref="People"/>. An entry has about 20 rows.</summary>
internal sealed class PeopleCluster : ClusterDriver
{
    readonly List<Func<People, object?>> _scripts = [];

    public PeopleCluster(Action<People>? old, Action<People>? next = null, int rows = 0,
        Func<RaftSettings, RaftSettings>? settings = null, bool checksIndexes = true, int sliceEntries = 1)
    {
        Cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new People(_scripts, old),
            NextStateMachine = () => new People(_scripts, next),
            Settings = all => (settings?.Invoke(all) ?? all).WithMaxCommandSize(2048)
                .WithInternal(old => old with { IndexSliceEntries = sliceEntries }),
            Clients = 5,
            ChecksIndexes = checksIndexes,
        });
        Cluster.Start();
        Cluster.RunUntil(Upgraded);
        Do(people => people.Fill(rows));
    }

    public override SimulatedCluster Cluster { get; }

    /// <summary>The entries of the leader's first index.</summary>
    public long Entries => Cluster.Leader is null ? 0
        : Leader.Machine?.Definition.Tables!.Indexes.All.FirstOrDefault()?.Entries.Rows.Count ?? 0;

    public int Script(Func<People, object?> script)
    {
        _scripts.Add(script);
        return _scripts.Count - 1;
    }

    /// <summary>A client has one operation at a time.</summary>
    public SimulatedOperation Begin(Func<People, object?> script, int client = 1) =>
        Cluster.Propose(new Change(Script(script)), client);

    public object? Do(Func<People, object?> script) => OutputOf(Begin(script));

    public object? Read(Func<People, object?> script) => OutputOf(Cluster.Query(new Ask(Script(script))));

    public Operation End(SimulatedOperation operation)
    {
        Cluster.RunUntil(operation.Ended);
        return operation.Result!;
    }

    /// <summary>Deploys the next build, and stops in the middle of building its first index.</summary>
    public void DeployUntilBuilding()
    {
        Cluster.UpgradeAll();
        RunUntil(() => Entries > 50);
    }

    object? OutputOf(SimulatedOperation operation)
    {
        End(operation).Error.ShouldBeNull();
        return operation.Result!.Output;
    }
}

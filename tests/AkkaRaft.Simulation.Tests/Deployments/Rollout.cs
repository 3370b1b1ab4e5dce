using AkkaRaft.Node;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Deployments;

/// <summary>A simulated cluster with an order of 5 euros, and a script that deploys as Kubernetes does.</summary>
internal sealed class Rollout : ClusterDriver
{
    Func<RaftStateMachine> _next = () => Shops.Deployed();

    public Rollout(Func<RaftStateMachine>? first = null, int nodes = 3, bool isEmpty = false, int spares = 0,
        string accepted = "")
    {
        Cluster = new SimulatedCluster(1, new ClusterOptions
        {
            Nodes = nodes,
            Spares = spares,
            StateMachine = first ?? (() => Shops.Deployed()),
            NextStateMachine = () => _next(),
            PayloadTypes = [typeof(Gift)],
            Settings = settings => settings.With(SettingKeys.AcceptSchema, accepted),
            // That invariant would report a changed selector before its node does.
            ChecksIndexes = false,
        });
        Cluster.Start();
        Settle();
        if (!isEmpty) Send(new Place(1, "Ann@example.org", 5));
    }

    public override SimulatedCluster Cluster { get; }

    public int Follower => (Leader.Number % 3) + 1;

    public int Version => Leader.Machine!.Replicated.Version;

    public object? Send(object input) => Cluster.SendUntilDone(input).Result!.Output;

    public Operation Try(object input, int client = 1, SimulatedRead? read = null)
    {
        var sent = Cluster.Send(input, client, read: read);
        Cluster.RunUntil(sent.Ended);
        return sent.Result!;
    }

    /// <summary>Restarts nodes with a build at once.</summary>
    public void Start(Func<RaftStateMachine> build, params int[] nodes)
    {
        _next = build;
        foreach (var node in nodes)
        {
            Cluster.RollBack(node);
            Cluster.Upgrade(node);
        }
    }

    /// <summary>Replaces one node after the other, each when the one before it is ready.</summary>
    /// <returns>Why the deployment has halted; null if it is complete.</returns>
    public string? Deploy(Func<RaftStateMachine> build)
    {
        for (var node = Cluster.Nodes; node >= 1; node--)
        {
            Start(build, node);
            if (AwaitReady(node) is { } why) return why;
        }

        Settle();
        return null;
    }

    public string? AwaitReady(int node)
    {
        string? why = null;
        for (var probes = 0; probes < 20; probes++)
        {
            Cluster.RunFor(500.Milliseconds());
            if ((why = WhyNotReady(node)) is null) break;
        }

        return why;
    }

    /// <summary>The readiness check's reason, with the details that an operator then finds in the status.</summary>
    public string? WhyNotReady(int node) => Progress(node) switch
    {
        { Status.Leader: null } => "It has no leader.",
        { WhyNotFit: { } why, Status.Machine: var machine } => $"{why} {machine.Trouble} {machine.Standby}",
        _ => null,
    };

    public NodeProgress Progress(int node)
    {
        var at = Cluster.AllNodes[node - 1];
        RunUntil(() => at.Group is not null && at.View.State is not null);
        Task<NodeProgress>? progress = null;
        Cluster.World.Kernel.RunAs(at.Host!, () => progress = at.Group!.GetProgress(CancellationToken.None));
        RunUntil(() => progress!.IsCompleted);
        return progress!.Result;
    }

    public void Release(RaftHoldKind kind)
    {
        Cluster.World.Clients[0].Run(client => client.Release(kind));
        Settle();
    }

    /// <summary>The stored bytes of all tables, with the library's own.</summary>
    public List<string> Rows() =>
    [
        .. from table in Leader.Machine!.Definition.Tables!.All
           from row in table.Rows.Freeze().Scan()
           select $"{table.Name} {Convert.ToHexString(row.Key)} {Convert.ToHexString(row.Value.Span)}",
    ];

    public FitnessKind FitnessOf(int node) => Cluster.AllNodes[node - 1].Fitness!.Value;
}

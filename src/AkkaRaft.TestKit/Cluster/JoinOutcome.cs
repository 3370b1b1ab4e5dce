namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// Determines how a cluster with auto-join (empty nodes join by themselves) ends after its faults: all have joined, or
/// a majority has lost its disks and the cluster waits for a forced recovery.
/// </summary>
internal sealed class JoinOutcome(SimulatedWorld world)
{
    /// <summary>Long enough for several elections, and for each node to contact all others.</summary>
    static readonly TimeSpan LeaderlessFor = TimeSpan.FromSeconds(20);

    TimeSpan _ledAt = world.Now;

    public bool HaveAllJoined => world.Leader is { } number && world.Nodes[number - 1].View.State is { } leader
        && leader.Configurations.EffectiveIndex <= leader.CommitIndex
        && leader.CommitIndex >= leader.Leadership!.FirstIndex
        && world.Nodes.All(node => node.View.State?.Storage is { } storage
            && (leader.Configuration.HasRemoved(storage)
                || (leader.Configuration.Names(node.Id, storage) && leader.Configuration.IsVoter(node.Id))));

    public bool WaitsForRecovery
    {
        get
        {
            if (world.Leader is not null) _ledAt = world.Now;
            return world.Now - _ledAt >= LeaderlessFor && States.Count() == world.Nodes.Length && IsMajorityLost;
        }
    }

    IEnumerable<NodeState> States => world.Nodes.Select(node => node.View.State).OfType<NodeState>();

    // Uses the configuration of the newest log, or an accepted first configuration if all logs are empty.
    bool IsMajorityLost => States.Where(state => state.Log.Last != EntryId.Zero)
        .MaxBy(state => (state.Log.Last.Term, state.Log.Last.Index)) is { } latest
            ? LacksMajority(latest.Configuration)
            : world.Nodes.SelectMany(node => node.Attempts).Any(LacksMajority);

    /// <summary>Null if <c>akkaraft explain</c> advises <c>recover</c>; else what it says instead.</summary>
    public string? WhyNotExplained() => $"{Diagnose(world, 1).NoLeader}" is var answer
        && !answer.Contains("recover ", StringComparison.Ordinal) ? answer : null;

    /// <summary>Runs the diagnosis through the client in a running node's process.</summary>
    public static RaftDiagnosis Diagnose(SimulatedWorld world, int node)
    {
        var asker = world.Nodes[node - 1];
        Task<RaftDiagnosis> asked = null!;
        world.Kernel.RunAs(asker.Host!, () => asked = asker.Group!.Client.Diagnose());
        world.RunUntil("the diagnosis", () => asked.IsCompleted);
        return asked.GetAwaiter().GetResult();
    }

    bool LacksMajority(Configuration configuration) =>
        !configuration.Quorum.Holds(voter => States.Any(state =>
            state.Self == voter && configuration.Names(voter, state.Storage)));
}

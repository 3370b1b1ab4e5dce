namespace AkkaRaft.Node;

/// <summary>Tells any node with a pending <c>Migration</c> whether the group's members allow it to run.</summary>
/// <remarks>
/// A majority of the voters must answer with exactly this version. It is the one that serves afterwards. The gate does
/// not wait for the last old node to stop: that node is the fallback if a step throws, and a network fault must not
/// trigger something irreversible. A node with a finding counts, or a corrected build could not replace a broken one.
/// </remarks>
internal sealed class MigrationMajority(NodeContext context, ActiveNode node, Agreement agreement, PeerLinks peers)
{
    TimeSpan? _askingSince;

    // The last term whose leader has had this migration pending.
    Term? _leaderMigratesIn;

    /// <summary>Whether the migration is next, so that a deployment must not replace another node before it.</summary>
    public bool IsReached => node.State.Quorum.Holds(voter => voter == context.Id || (Answers(voter) && IsNew(voter)));

    /// <summary>Whether the leader has this <c>Migration</c> pending, or has run it in its term.</summary>
    /// <remarks>
    /// A leader that has finished reports that it serves, maybe long before this node has applied the writes. That
    /// report alone says nothing, because a leader of release 0.6 may serve before its migration.
    /// </remarks>
    public bool LeaderMigrates => _leaderMigratesIn == node.State.Term || HasLeaderPending;

    /// <summary>Whether every member has had the time to answer since the migration became pending here.</summary>
    public bool HasAskedAll => Now - _askingSince >= context.Settings.LongestSilence;

    /// <summary>What the migration waits for, other than for this node; null if a leader may begin it now.</summary>
    public string? WaitsFor
    {
        get
        {
            if (!IsReached) return $"a majority of the voters to have version {agreement.Mine.Version}";
            if (Unreported is [var silent, ..]) return $"the handshake of node {silent}";
            if (InSteps is [var busy, ..]) return $"node {busy} to finish the steps";
            if (context.Options.Rehearsals.Unfinished(except: context.Settings.GroupId) is { } group)
                return $"the rehearsal of group {group} in this process";
            return null;
        }
    }

    /// <summary>The members that report running steps. One that has died in them stays here until it is back.</summary>
    public List<NodeId> InSteps => [.. Others.Where(peer => agreement.StateOf(peer) == BuildState.InSteps)];

    /// <summary>The agreement that ends the migration. The old members will never run a handler again.</summary>
    public Capabilities Shared =>
        Others.Where(IsNew).Aggregate(agreement.Mine, (all, peer) => all.Intersect(agreement.AnnouncedBy(peer)!));

    IEnumerable<NodeId> Others =>
        node.State.Configuration.Members.Select(member => member.Id).Where(id => id != context.Id);

    // Such a member may be running the steps.
    List<NodeId> Unreported =>
        [.. Others.Where(peer => agreement.StateOf(peer) is null && (Answers(peer) || !HasAskedAll))];

    bool HasLeaderPending => node.State.Leader is { } leader
        && (leader == context.Id || (IsNew(leader) && agreement.StateOf(leader) > BuildState.Serves));

    TimeSpan Now => context.Now.Monotonic;

    /// <summary>
    /// Followers do not talk to each other, and the handshake that ends a report may be lost. So a node in standby asks
    /// all members, and any node asks those that have reported a standby.
    /// </summary>
    public void OnTick()
    {
        var asksAll = context.Machine.Fitness.IsStandby;
        _askingSince = asksAll ? _askingSince ?? Now : null;
        foreach (var member in node.State.Configuration.Members)
        {
            if (asksAll || agreement.StateOf(member.Id) > BuildState.Serves)
                peers.RequestHandshake(member.Id, Now, context.Self);
        }
    }

    /// <summary>Call it in each turn of a standby, so that <see cref="LeaderMigrates"/> misses no report.</summary>
    public void ObserveLeader()
    {
        if (HasLeaderPending) _leaderMigratesIn = node.State.Term;
    }

    public bool Answers(NodeId peer) => Now - peers.HeardAt(peer) <= context.Settings.LongestSilence;

    bool IsNew(NodeId peer) => agreement.AnnouncedBy(peer)?.Version == agreement.Mine.Version;
}

using System.Runtime.InteropServices;
using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// During a rolling deployment of a transactional group: finds a voter whose build may do what this leader's cannot.
/// The work that needs it is deferred until the leadership has moved there, and is then retried.
/// </summary>
/// <remarks>
/// Two builds may each lack something, and a row may be unreadable for both, so the transfers need a bound. Builds are
/// ranked by version, then by how many names they know, and all nodes compute the same ranks. Transfers to a higher
/// rank form no cycle. So each cycle has a transfer to an equal or lower rank, and a node makes only
/// <see cref="MaxTransfers"/> of those to each build. After that the work fails, with an error that names the gap.
/// </remarks>
internal sealed class BuildHandover(NodeContext context, ActiveNode node, Agreement agreement)
{
    /// <summary>Also limits the failed transfers in a row to one member, because each holds up all requests.</summary>
    const int MaxTransfers = 3;

    /// <summary>How long work waits for a member that may be restarting, in maximum election timeouts.</summary>
    const int RestartTimeouts = 25;

    readonly Dictionary<Capabilities, int> _transfersDown = [];
    readonly Dictionary<NodeId, Readiness> _members = [];
    readonly List<Successor> _found = [];
    readonly List<Action> _deferred = [];

    // Replaced, and never changed: the state machine's thread reads it.
    Successor[] _successors = [];
    Func<BuildGap, bool>? _finder;
    Term _term;
    (Successor To, BuildGap Gap)? _wanted;
    Successor? _target;

    /// <summary>The member that should lead, because deferred work needs its build; null if there is none.</summary>
    public NodeId? Wanted => _wanted?.To.Id;

    /// <summary>Tells whether <see cref="TryDefer"/> would now accept a gap. Any thread may call the result.</summary>
    public Func<BuildGap, bool> Finder
    {
        get
        {
            if (_term != node.State.Term) Refresh();
            return _finder ??= FinderOf(_successors, agreement.Mine);
        }
    }

    /// <summary>Leaves work to another build, if a member has one that may close the gap.</summary>
    /// <param name="gap">What this build lacks.</param>
    /// <param name="retry">Called once, when the leader or the members' builds may have changed.</param>
    /// <returns>False if the work must fail. Then <paramref name="retry"/> is never called.</returns>
    public bool TryDefer(BuildGap gap, Action retry)
    {
        if (!agreement.HandlersRunOnLeader) return false;
        if (node.State.Role != RaftRole.Leader)
        {
            retry();
            return true;
        }

        Refresh();
        if (Find(_successors, agreement.Mine, gap) is not { } successor) return false;
        if (successor.IsReady) _wanted ??= (successor, gap);
        else if (_deferred.Count == 0)
            context.Log.Info("node {0}: work waits for node {1}, which may be restarting with a build that can do it. "
                + "{2}", context.Id, successor.Id, gap.Why);

        if (_deferred.Count < context.Settings.MaxPendingReads) _deferred.Add(retry);
        else retry();
        return true;
    }

    /// <summary>The transfer to the <see cref="Wanted"/> member is about to begin.</summary>
    public void OnHandover()
    {
        var (to, gap) = _wanted!.Value;
        _wanted = null;
        _target = to;
        _members[to.Id] = new Readiness(context.Monotonic, _members.GetValueOrDefault(to.Id).Attempts + 1);
        context.Log.Info("node {0}: node {1} has another build, which may do what this one cannot. {2}", context.Id,
            to.Id, gap.Why);
    }

    public void OnTick()
    {
        if (!agreement.HandlersRunOnLeader || node.State.Leadership is not { Transfer: null }) return;
        Refresh();
        // The transfer has failed.
        if (_target is not null) Release();
    }

    public void OnLeadershipLost()
    {
        if (_target is { Build: { } build } && !OutranksMine(build))
            _transfersDown[build] = _transfersDown.GetValueOrDefault(build) + 1;
        Release();
    }

    /// <summary>Lists the members with other or unknown builds. If there are none, it allocates nothing.</summary>
    void Refresh()
    {
        if (node.State.Leadership is not { } leader) return;
        if (_term != node.State.Term) _members.Clear();
        _term = node.State.Term;
        _found.Clear();
        foreach (var (_, peer) in leader.Peers)
        {
            if (SuccessorOf(peer) is { } successor) _found.Add(successor);
        }

        if (CollectionsMarshal.AsSpan(_found).SequenceEqual(_successors)) return;
        _successors = [.. _found];
        _finder = null;
        // A transfer ends with its own release, and must be counted.
        if (_target is null) Release();
    }

    Successor? SuccessorOf(Progress peer)
    {
        var (now, settings) = (context.Monotonic, context.Settings);
        var build = agreement.AnnouncedBy(peer.Node);
        var handicaps = LeaderFitness.Of(node.State, peer);
        var isUp = peer.HasAnswered && now - peer.LastContact <= settings.ElectionTimeoutMin;
        // A wrong clock is better than work that no leader can do.
        var couldLead = isUp && build is not null && handicaps < Handicaps.Late;

        var before = _members.GetValueOrDefault(peer.Node, new Readiness(now, Attempts: 0));
        var unreadyFor = couldLead ? TimeSpan.Zero : now - before.ReadyAt;
        // A member that was down may come back repaired, so its failed transfers are forgotten.
        _members[peer.Node] = new Readiness(now - unreadyFor, isUp ? before.Attempts : 0);

        if (!IsWorthWaitingFor(peer.Node, build, before.Attempts, unreadyFor)) return null;
        // A backlog ends, so the work waits for that: without a successor, this leader would drop an index that its
        // build lacks.
        var isReady = couldLead && !handicaps.HasFlag(Handicaps.Backlog);
        return new Successor(peer.Node, build, isUp, isReady, peer.Priority)
            { WasJustReady = unreadyFor <= settings.ElectionTimeoutMin };
    }

    bool IsWorthWaitingFor(NodeId member, Capabilities? build, int attempts, TimeSpan unreadyFor)
    {
        if (ReferenceEquals(build, agreement.Mine)) return false;
        // A standby may last for days, so the work must fail at once.
        if (agreement.StateOf(member) > BuildState.Serves) return false;
        if (unreadyFor > RestartTimeouts * context.Settings.ElectionTimeoutMax) return false;
        // The last attempt counts only when it has ended.
        if (attempts >= MaxTransfers && _target is null) return false;
        return build is null || _transfersDown.GetValueOrDefault(build) < MaxTransfers;
    }

    void Release()
    {
        _wanted = null;
        _target = null;
        if (_deferred.Count == 0) return;
        List<Action> retries = [.. _deferred];
        _deferred.Clear();
        foreach (var retry in retries) retry();
    }

    static Func<BuildGap, bool> FinderOf(Successor[] successors, Capabilities mine) =>
        gap => Find(successors, mine, gap) is not null;

    static Successor? Find(Successor[] successors, Capabilities mine, BuildGap gap) => successors
        .Where(one => MayClose(one, gap, mine))
        .MaxBy(one => (one.IsReady, RankOf(one.Build ?? Capabilities.None), one.Priority));

    static bool MayClose(Successor member, BuildGap gap, Capabilities mine)
    {
        // An index can be built again, so writes wait for it only as long as a new leader needs to hear the members.
        if (gap.Indexes.Count > 0 && !member.WasJustReady) return false;
        if (member.Build is { } build) return gap.MayBeClosedBy(build, mine);
        // A member that is down, and whose build is unknown, is awaited only for stored data, which proves that another
        // build has run. A request without a handler is more likely a mistake, and must fail at once.
        return member.IsUp || !gap.IsOfRequest;
    }

    bool OutranksMine(Capabilities build) => RankOf(build).CompareTo(RankOf(agreement.Mine)) > 0;

    static (int Version, int Names) RankOf(Capabilities build)
    {
        var typesAndMembers = build.Members.Sum(type => 1 + type.Value.Count(IsName));
        return (build.Version, build.Commands.Count + build.Indexes.Count + typesAndMembers);
    }

    // The other entries are constraints (see TypeShape), of which a build that knows less may have more.
    static bool IsName(string entry) => !entry.AsSpan().ContainsAny('!', ':');

    /// <param name="ReadyAt">When the member could last have led.</param>
    /// <param name="Attempts">The transfers to it in this term.</param>
    readonly record struct Readiness(TimeSpan ReadyAt, int Attempts);

    /// <summary>A member with another build. Unless it is ready to lead, work waits for it.</summary>
    sealed record Successor(NodeId Id, Capabilities? Build, bool IsUp, bool IsReady, int Priority)
    {
        public bool WasJustReady { get; init; }
    }
}

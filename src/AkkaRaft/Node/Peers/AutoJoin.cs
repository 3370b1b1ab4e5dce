using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// While a node with auto-join hears no leader, it probes its peers. A leader treats a probe as a request to join
/// (<see cref="JoinRequests"/>); empty nodes use probes to agree on forming a new group (<see cref="AutoBootstrap"/>).
/// Nodes without auto-join answer probes too, because any node that has data must prevent a new group from forming.
/// </summary>
internal sealed class AutoJoin(NodeContext context, ActiveNode node, PeerLinks peers, PeerAdmission admission,
    LeaderHints hints, StartupStep.Ready start, AutoBootstrap bootstrap, JoinRequests requests)
{
    /// <summary>Akka.Remote logs each failed connection, so a silent address is probed less often.</summary>
    const int RoundsPerSilentProbe = 5;

    const int MaxAddresses = 256;

    readonly Dictionary<string, long> _heardInRound = [];
    readonly HashSet<string> _senders = [];

    IReadOnlyList<string> _discovered = [];
    string? _leader;
    (NodeId From, string Text, long Round)? _verdict;
    string? _logged;
    TimeSpan _nextRound;
    long _round;

    /// <summary>Describes why this node is not a member yet; null for a member.</summary>
    string? Waiting
    {
        get
        {
            if (IsMember) return null;
            if (_verdict is var (leader, text, round) && _round - round <= RoundsPerSilentProbe)
                return $"the leader, node {leader}, does not add it: {text}";
            if (node.State is { Leader: { } known, LeaderWasHeard: true }) return $"it gets the log from node {known}";
            return bootstrap.Waiting;
        }
    }

    // The first configuration has no storage ids (ids of disks). Then it suffices that this node is an initial member.
    bool IsMember => admission.HasData && node.State.Configuration.Find(context.Id) is { } self
        && (self.Storage is null ? admission.InitialMembers != 0 : self.Storage == start.Identity.Storage);

    bool MustProbe
    {
        get
        {
            var state = node.State;
            if (state.IsRemoved || state is { Leader: not null, LeaderWasHeard: true }) return false;
            // With such a log it may have been removed on purpose, and no leader would remember that.
            if (!state.LastMoment.Rules.RecordsRemovals && admission.HasData
                && state.Configurations.WasEverMember(context.Id, state.Storage)) return false;
            return !IsMember || state.IsLeaderlessAt(context.Now.Monotonic);
        }
    }

    public void Start() => bootstrap.Start();

    public RaftStatus AddTo(RaftStatus status)
    {
        var known = admission.BootstrapAt(context.Now.Monotonic);
        return status with
        {
            Bootstrap = !context.Settings.AutoJoin ? known : known with
            {
                Storage = start.Identity.Storage,
                Waiting = node.State.IsRemoved ? null : Waiting,
                IsNewGroup = bootstrap.IsNewGroup,
                OtherGroups = context.Options.OtherGroups(),
            },
        };
    }

    public void OnTick()
    {
        var now = context.Now.Monotonic;
        if (!context.Settings.AutoJoin || now < _nextRound || !MustProbe) return;
        if (IsMember) _senders.Clear();
        _nextRound = now + context.Settings.GreetingInterval;
        context.Options.Discovery?.LookUp(context.Self, now);
        bootstrap.OnRound();
        Probe(all: _round < RoundsPerSilentProbe || _round % RoundsPerSilentProbe == 0);
        if (_round++ > 0 && Waiting is { } waiting && waiting != _logged)
        {
            _logged = waiting;
            context.Log.Info("node {0}: it is not a member of group {1} yet: {2}", context.Id, context.Settings.GroupId,
                waiting);
        }
    }

    public void OnDiscovered(IReadOnlyList<string> addresses)
    {
        var found = addresses.Except(_discovered).ToList();
        _discovered = addresses;
        if (!MustProbe) return;
        foreach (var address in found) Send(address, ProbeFor(context.Id));
    }

    /// <summary>
    /// Remembers the sender of a dropped message, to probe it. The sender may know this node from before its disk was
    /// wiped, and is the only route to the leader if the other initial members are empty or removed.
    /// </summary>
    public void OnDropped(PeerHeader header)
    {
        if (!context.Settings.AutoJoin || IsMember) return;
        if (header.Cluster != context.Settings.ClusterId || header.Group != context.Settings.GroupId) return;
        if (_senders.Count >= MaxAddresses) _senders.Clear();
        _senders.Add(header.FromAddress);
    }

    public void OnStored(AttemptsStored stored)
    {
        bootstrap.OnStored(stored);
        Probe(all: false);
    }

    public void OnProbe(JoinProbe probe)
    {
        var header = probe.Header;
        if (header.Cluster != context.Settings.ClusterId || header.Group != context.Settings.GroupId)
        {
            if (admission.Of(header) is { Dropped: { } kind, Why: var why }) peers.Drop(kind, why);
            return;
        }

        if (header.FromStorage == start.Identity.Storage) return;   // our own probe, sent to an alias of this node
        if (_heardInRound.Count >= MaxAddresses) _heardInRound.Clear();
        _heardInRound[header.FromAddress] = _round;
        if (header.From != context.Id) bootstrap.OnProbe(probe);
        if (!probe.IsReply) Answer(header);
        else if (probe.Leader == header.FromAddress)
            _verdict = probe.Verdict is { } verdict ? (header.From, verdict, _round) : null;
        if (probe.Leader is not { } leader || leader == _leader) return;
        _leader = leader;
        if (leader != header.FromAddress && MustProbe) Send(leader, ProbeFor(context.Id));
    }

    void Answer(PeerHeader asker)
    {
        var verdict = node.State.Role == RaftRole.Leader ? requests.OnRequest(asker) : null;
        Send(asker.FromAddress, ProbeFor(asker.From) with
        {
            IsReply = true,
            Leader = node.State.LeaderWasHeard ? hints.Current.Address : null,
            Verdict = verdict,
        });
    }

    void Probe(bool all)
    {
        var targets = context.Settings.Members.Select(member => (member.Id, member.Address))
            .Concat(node.State.Configuration.Members.Select(member => (member.Id, member.Address)))
            .Concat(_discovered.Concat(_senders.Order(StringComparer.Ordinal)).Concat(_leader is null ? [] : [_leader])
                .Select(address => (context.Id, Address: address)));
        foreach (var (id, address) in targets.DistinctBy(peer => peer.Address))
        {
            if (all || (_heardInRound.TryGetValue(address, out var round) && _round - round <= RoundsPerSilentProbe))
                Send(address, ProbeFor(id));
        }
    }

    JoinProbe ProbeFor(NodeId peer) => new(peers.HeaderTo(peer), IsReply: false, bootstrap.Report)
        { Offer = peer == context.Id ? null : bootstrap.OfferTo(peer) };

    // Another process may have claimed this node's journal, and then this one must not send.
    void Send(string address, JoinProbe probe)
    {
        if (address != context.Address && context.Options.Claim.IsCurrent) context.Tell(address, probe);
    }
}

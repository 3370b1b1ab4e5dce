using Akka.Event;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// While a node with auto-join hears no leader, it probes its peers. That is its request to be added
/// (<see cref="JoinRequests"/>), and carries the rounds of a bootstrap (<see cref="AutoBootstrap"/>). Every node
/// answers probes, also without auto-join: its data forbids a bootstrap.
/// </summary>
internal sealed class AutoJoin(NodeContext context, ActiveNode node, StartupStep.Ready start)
{
    /// <summary>Akka.Remote logs each failed connection, so a silent address gets only one of so many probes.</summary>
    const int RoundsPerSilentProbe = 5;

    const int MaxAddresses = 256;

    readonly AutoBootstrap _bootstrap = new(context, node, start);
    readonly JoinRequests _requests = new(context, node);
    readonly Dictionary<string, long> _heardInRound = [];
    readonly HashSet<string> _senders = [];

    IReadOnlyList<string> _discovered = [];
    string? _leader;
    (NodeId From, string Text, long Round)? _verdict;
    string? _logged;
    TimeSpan _nextRound;
    long _round;

    /// <summary>Null for a member.</summary>
    string? Waiting => IsMember ? null
        : _verdict is var (leader, text, round) && _round - round <= RoundsPerSilentProbe
            ? $"the leader, node {leader}, does not add it: {text}"
        : node.State is { Leader: { } known, LeaderIsAlive: true } ? $"it gets the log from node {known}"
        : _bootstrap.Waiting;

    // A founder's first configuration names no storage.
    bool IsMember => node.Admission.HasData && node.State.Configuration.Find(context.Id) is { } self
        && (self.Storage is null ? node.Admission.InitialMembers != 0 : self.Storage == start.Identity.Storage);

    bool MustProbe
    {
        get
        {
            var state = node.State;
            if (state.IsRemoved || state is { Leader: not null, LeaderIsAlive: true }) return false;
            // Before format 5 no configuration remembers that such a node was removed.
            if (state.LastMoment.Format < Formats.AutoJoin && node.Admission.HasData
                && state.Configurations.WasEverMember(context.Id, state.Storage)) return false;
            return !IsMember || state.IsLeaderlessAt(context.Now.Monotonic);
        }
    }

    public void Begin() => _bootstrap.Begin();

    public RaftBootstrapStatus AddTo(RaftBootstrapStatus status) => !context.Settings.AutoJoin ? status : status with
    {
        Storage = start.Identity.Storage,
        Waiting = node.State.IsRemoved ? null : Waiting,
        IsNewGroup = _bootstrap.IsNewGroup,
        OtherGroups = context.Options.OtherGroups(),
    };

    public void OnTick()
    {
        var now = context.Now.Monotonic;
        if (!context.Settings.AutoJoin || now < _nextRound || !MustProbe) return;
        if (IsMember) _senders.Clear();
        _nextRound = now + context.Settings.GreetingInterval;
        context.Options.Discovery?.LookUp(context.Self, now);
        _bootstrap.OnRound();
        Probe(all: _round < RoundsPerSilentProbe || _round % RoundsPerSilentProbe == 0);
        if (_round++ > 0 && Waiting is { } waiting && waiting != _logged)
            context.Log.Info("node {0}: it is not a member of group {1} yet: {2}", context.Id, context.Settings.GroupId,
                _logged = waiting);
    }

    public void OnDiscovered(IReadOnlyList<string> addresses)
    {
        var found = addresses.Except(_discovered).ToList();
        _discovered = addresses;
        if (!MustProbe) return;
        foreach (var address in found) Send(address, ProbeFor(context.Id));
    }

    /// <summary>
    /// The sender may mean this node's lost storage. It is then the only way to the leader if the other initial
    /// members are empty or removed.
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
        _bootstrap.OnStored(stored);
        Probe(all: false);
    }

    public void OnProbe(JoinProbe probe)
    {
        var header = probe.Header;
        if (header.Cluster != context.Settings.ClusterId || header.Group != context.Settings.GroupId)
        {
            if (node.Admission.Of(header) is { Dropped: { } kind, Why: var why }) node.Peers.Drop(kind, why);
            return;
        }

        if (header.FromStorage == start.Identity.Storage) return;   // discovery has another name for this node
        if (_heardInRound.Count >= MaxAddresses) _heardInRound.Clear();
        _heardInRound[header.FromAddress] = _round;
        if (header.From != context.Id) _bootstrap.Hear(probe);
        if (!probe.IsReply) Answer(header);
        else if (probe.Leader == header.FromAddress)
            _verdict = probe.Verdict is { } verdict ? (header.From, verdict, _round) : null;
        if (probe.Leader is not { } leader || leader == _leader) return;
        _leader = leader;
        if (leader != header.FromAddress && MustProbe) Send(leader, ProbeFor(context.Id));
    }

    void Answer(PeerHeader asker)
    {
        var verdict = node.State.Role == RaftRole.Leader ? _requests.OnRequest(asker) : null;
        Send(asker.FromAddress, ProbeFor(asker.From) with
        {
            IsReply = true,
            Leader = node.State.LeaderIsAlive ? node.Leader.Address : null,
            Verdict = verdict,
        });
    }

    void Probe(bool all)
    {
        var peers = context.Settings.Members.Select(member => (member.Id, member.Address))
            .Concat(node.State.Configuration.Members.Select(member => (member.Id, member.Address)))
            .Concat(_discovered.Concat(_senders.Order(StringComparer.Ordinal)).Concat(_leader is null ? [] : [_leader])
                .Select(address => (context.Id, Address: address)));
        foreach (var (id, address) in peers.DistinctBy(peer => peer.Address))
        {
            if (all || (_heardInRound.TryGetValue(address, out var round) && _round - round <= RoundsPerSilentProbe))
                Send(address, ProbeFor(id));
        }
    }

    JoinProbe ProbeFor(NodeId peer) => new(node.Peers.HeaderTo(peer), IsReply: false, _bootstrap.Report)
        { Offer = peer == context.Id ? null : _bootstrap.OfferTo(peer) };

    // Another process may have gone on as this node.
    void Send(string address, JoinProbe probe)
    {
        if (address != context.Address && context.Options.Claim.IsCurrent) context.Tell(address, probe);
    }
}

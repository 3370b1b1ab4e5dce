using Akka.Actor;
using Akka.Event;
using AkkaRaft.Events;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>Sends messages to peers, and watches for silent ones.</summary>
internal sealed class PeerLinks(NodeIdentity me, PeerAdmission admission, string ownAddress, ulong incarnation,
    RaftSettings settings, Func<string, ICanTell> nodeAt, ILoggingAdapter log, Action<RaftEvent> publish)
{
    /// <summary>Far more than a group has members.</summary>
    const int MaxReplyAddresses = 256;

    const int MaxDroppedKinds = 64;

    /// <summary>See <see cref="OnCampaign"/>. Two probes go unanswered in that time.</summary>
    const int CampaignsBeforeReconnect = 4;

    /// <summary>More than heartbeats and gossip between two campaigns, and less than a slow link carries.</summary>
    const int MaxIdleTraffic = 32 * 1024;

    /// <summary>The longest that a learner waits for its leader after the network has healed.</summary>
    static readonly TimeSpan MaxBackoff = TimeSpan.FromSeconds(10);

    /// <summary>The time that a silent peer's ActorSystem has to answer a probe.</summary>
    static readonly TimeSpan ProbeInterval = TimeSpan.FromSeconds(10);

    /// <summary>The time between two warnings about one outage.</summary>
    static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(10);

    /// <summary>The prefix of a probe's message id.</summary>
    const string ProbePrefix = "peer-";

    readonly SortedDictionary<NodeId, Peer> _peers = [];
    readonly Dictionary<NodeId, string> _former = [];
    readonly Dictionary<string, ICanTell> _nodes = [];
    readonly Dictionary<NodeId, (string Address, StorageId Storage)> _repliesTo = [];
    readonly Dictionary<NodeId, TimeSpan> _refusedAt = [];
    readonly Dictionary<string, long> _dropped = [];

    public required Bundler Bundler { get; init; }

    public Capabilities? Capabilities { get; init; }

    /// <inheritdoc cref="Handshake.Build" />
    public ulong Build { get; init; }

    public Func<IReadOnlyList<HandlerDeath>> Deaths { get; init; } = () => [];

    public BuildState State { get; private set; } = BuildState.Serves;

    public int HighestFormat { get; init; } = Formats.Newest;

    public AddressHints Hints { get; init; } = new();

    public Action<string> Reconnect { get; init; } = _ => { };

    /// <summary>
    /// How long a peer is silent before <see cref="Reconnect"/>, which also drops the application's queued messages.
    /// Values below twice <see cref="ProbeInterval"/> have no effect.
    /// </summary>
    public TimeSpan ReconnectAfter { get; init; }

    /// <inheritdoc cref="PeerConnections.TrafficWith" />
    public Func<string, long?> TrafficWith { get; init; } = _ => null;

    public Func<string, bool> IsFirstNotice { get; init; } = _ => true;

    public TimeSpan? HeardAt(NodeId node) => _peers.TryGetValue(node, out var peer) ? peer.HeardAt : null;

    /// <summary>The number of dropped messages, by reason.</summary>
    public IReadOnlyDictionary<string, long> Dropped => _dropped;

    /// <summary>Keeps the addresses of removed members, so that they can learn of their removal.</summary>
    public void Follow(Configuration configuration, TimeSpan now)
    {
        if (_former.Count >= MaxReplyAddresses) _former.Clear();
        foreach (var (id, peer) in _peers.Where(known => configuration.Find(known.Key) is null).ToList())
        {
            _former[id] = peer.Address;
            _peers.Remove(id);
        }

        foreach (var member in configuration.Members)
        {
            if (member.Id == me.Node) continue;
            if (_peers.TryGetValue(member.Id, out var known))
            {
                if (known.Address != member.Address)
                    (known.FormerAddress, known.Address) = (known.Address, member.Address);
            }
            else _peers.Add(member.Id, new Peer { Address = member.Address, SilentSince = now });
        }
    }

    public string? AddressOf(NodeId node) =>
        node == me.Node ? ownAddress : _peers.TryGetValue(node, out var peer) ? RouteTo(node, peer) : null;

    /// <summary>The address for clients: that of an operator's move until the member is heard.</summary>
    public string? HostAndPortOf(NodeId node) =>
        _peers.TryGetValue(node, out var peer) && !peer.EverHeard && Hints.MovedTo(node) is { } moved
        ? moved
        : AddressOf(node);

    public void Send(NodeId to, RaftMessage message, TimeSpan now, IActorRef self)
    {
        var isReply = message is VoteReply or AppendEntriesReply or InstallSnapshotReply or ReadIndexReply;
        _peers.TryGetValue(to, out var peer);
        if (!isReply && peer is not null && (message is AppendEntries || !peer.EverHeard) && !MayTrySend(peer, now))
            return;

        // Replies go where the request came from: its sender may not be in our configuration yet (thesis 4.1).
        if (isReply && _repliesTo.TryGetValue(to, out var asker))
            Bundler.Tell(NodeAt(asker.Address), new PeerMessage(HeaderTo(to, asker.Storage), message), self);
        else if ((peer is null ? _former.GetValueOrDefault(to) : RouteTo(to, peer)) is { } address)
            Bundler.Tell(NodeAt(address), new PeerMessage(HeaderTo(to), message), self);
    }

    /// <summary>
    /// Akka.Remote opens a connection for each message to a dead peer, and logs the failure. So this node backs off as
    /// the silence grows. That delays no voter: one that comes back sends first.
    /// </summary>
    bool MayTrySend(Peer peer, TimeSpan now)
    {
        var silence = now - peer.SilentSince;
        if (silence > settings.ElectionTimeoutMax && now - peer.LastTryAt < BackoffAfter(silence)) return false;
        peer.LastTryAt = now;
        return true;
    }

    static TimeSpan BackoffAfter(TimeSpan silence) => silence / 3 < MaxBackoff ? silence / 3 : MaxBackoff;

    /// <summary>Greets all peers; else a restarted node receives nothing until their remoting ungates it.</summary>
    public void SendHandshakes(TimeSpan now, IActorRef self)
    {
        foreach (var (id, peer) in _peers) SendHandshake(id, peer, now, self);
    }

    public void Announce(BuildState state, TimeSpan now, IActorRef self)
    {
        if (state == State) return;
        State = state;
        SendHandshakes(now, self);
    }

    public void OnHint(NodeId id, TimeSpan now, IActorRef self)
    {
        if (_peers.TryGetValue(id, out var peer)) SendHandshake(id, peer, now, self);
    }

    public void RequestHandshake(NodeId id, TimeSpan now, IActorRef self)
    {
        if (_peers.TryGetValue(id, out var peer) && now - peer.LastHandshake >= settings.GreetingInterval)
            SendHandshake(id, peer, now, self);
    }

    /// <summary>Records that the sender of an accepted message is alive, and its address.</summary>
    public void OnMessage(PeerHeader header, TimeSpan now)
    {
        RememberWhereToReply(header);
        if (!_peers.TryGetValue(header.From, out var peer)) return;
        // The peer may have been upgraded.
        if (peer.Start?.Incarnation != header.Incarnation)
            _dropped.Remove(RaftDroppedMessages.OfUnsupportedRelease(header.From));
        peer.Start = new PeerStart(header.From, header.FromAddress, header.Incarnation);
        if (HasMoved(header, peer)) Hints.Set(header.From, header.FromAddress);
        Heard(header.From, peer, now);
    }

    /// <summary>The last known address and incarnation of these peers.</summary>
    public IEnumerable<PeerStart> IncarnationsOf(IEnumerable<NodeId> peers) =>
        peers.Select(StartOf).OfType<PeerStart>();

    public PeerStart? StartOf(NodeId peer) => _peers.GetValueOrDefault(peer)?.Start;

    /// <summary>A coalesced heartbeat has listed the peer as quiescent.</summary>
    public void OnHeartbeat(NodeId id, TimeSpan at)
    {
        if (_peers.TryGetValue(id, out var peer) && at > peer.SilentSince) Heard(id, peer, at);
    }

    // The storage id proves who the sender is. A message from the former address is only late.
    bool HasMoved(PeerHeader header, Peer peer) =>
        header.FromAddress != peer.Address && header.FromAddress != peer.FormerAddress
        && admission.StorageOf(header.From) == header.FromStorage;

    /// <summary>Sends a handshake to a node of another recovery epoch or cluster, which then logs the reason.</summary>
    public void SendOwnHistory(PeerHeader header, TimeSpan now, IActorRef self)
    {
        if (admission.NeedsOwnHistory(header) && MayRefuse(header.From, now))
            Bundler.TellNow(NodeAt(header.FromAddress),
                new Handshake(HeaderTo(header.From, header.FromStorage), IsReply: true), self);
    }

    /// <summary>Records a member's highest format. Returns whether it has changed.</summary>
    public bool UpdateHighestFormat(PeerHeader header)
    {
        if (!_peers.TryGetValue(header.From, out var peer) || peer.HighestFormat == header.HighestFormat) return false;
        peer.HighestFormat = header.HighestFormat;
        return true;
    }

    public RaftReleaseStatus? ReleaseOf(NodeId node, Capabilities? capabilities) =>
        _peers.TryGetValue(node, out var peer) && peer.HighestFormat > 0
        ? new RaftReleaseStatus(peer.Release, peer.HighestFormat, capabilities?.Version ?? 0)
        : null;

    public void Refuse(PeerHeader header, StorageId known, LogIndex index, TimeSpan now, IActorRef self)
    {
        if (MayRefuse(header.From, now))
            Bundler.TellNow(NodeAt(header.FromAddress),
                new IdentityRefused(HeaderTo(header.From, header.FromStorage), known, index), self);
    }

    bool MayRefuse(NodeId node, TimeSpan now)
    {
        if (_refusedAt.TryGetValue(node, out var last) && now - last < settings.GreetingInterval) return false;
        if (_refusedAt.Count >= MaxReplyAddresses) _refusedAt.Clear();
        _refusedAt[node] = now;
        return true;
    }

    public void OnHandshake(Handshake handshake, Confirmed? confirmed, IActorRef self)
    {
        if (_peers.TryGetValue(handshake.Header.From, out var peer))
            (peer.Release, peer.WhyStopped) = (handshake.Release, handshake.WhyStopped);
        if (handshake.IsReply) return;
        Bundler.TellNow(NodeAt(handshake.Header.FromAddress),
            HandshakeOf(HeaderTo(handshake.Header.From, handshake.Header.FromStorage),
                isReply: true) with { Confirmed = confirmed }, self);
    }

    /// <summary>Sends the peers the reason for this node's stop: the process may end before anybody asks.</summary>
    public void SendStopReason(string why, IActorRef self)
    {
        why = QuotedError.Short(why);
        foreach (var (id, peer) in _peers)
            Bundler.Tell(NodeAt(RouteTo(id, peer)), HandshakeOf(HeaderTo(id), isReply: true) with { WhyStopped = why },
                self);
    }

    public string? WhyStopped(NodeId node) => _peers.GetValueOrDefault(node)?.WhyStopped;

    /// <summary>Counts a dropped message, and logs the first of each kind.</summary>
    public void Drop(string kind, string message)
    {
        // A kind may contain text from the sender, so their number must be bounded.
        if (_dropped.Count >= MaxDroppedKinds && !_dropped.ContainsKey(kind)) kind = "of further kinds";
        _dropped[kind] = _dropped.GetValueOrDefault(kind) + 1;
        if (_dropped[kind] == 1 && IsFirstNotice(message))
            log.Warning("{0} This is logged once; further ones are counted.", message);
    }

    /// <param name="now">The monotonic time.</param>
    /// <param name="leading">Whether this node leads.</param>
    /// <param name="campaigningFor">For a candidate, the time since it last had a leader; else zero.</param>
    /// <param name="self">The sender of handshakes and probes.</param>
    public void OnTick(TimeSpan now, bool leading, TimeSpan campaigningFor, IActorRef self)
    {
        foreach (var (id, peer) in _peers)
        {
            var hinted = UnprovenHint(id, peer) is not null;
            var pause = hinted || BackoffAfter(now - peer.SilentSince) < settings.GreetingInterval
                ? settings.GreetingInterval
                : BackoffAfter(now - peer.SilentSince);
            if ((!peer.EverHeard || hinted) && now - peer.LastHandshake >= pause) SendHandshake(id, peer, now, self);

            var expected = leading || !peer.EverHeard;
            if (!expected)
            {
                // Followers do not talk to each other.
                if (!peer.IsLost) peer.SilentSince = now;
                if (campaigningFor >= ProbeInterval && now - peer.HeardAt >= ProbeInterval)
                    ProbeConnection(id, peer, now, self);
                // The probe of an earlier outage says nothing about the connection of a later one.
                else peer.IsProbePending = false;
                continue;
            }

            var silence = now - peer.SilentSince;
            if (!peer.IsLost && peer.EverHeard && silence > settings.ElectionTimeoutMax)
            {
                peer.IsLost = true;
                log.Info("peer {0} lost: nothing was heard from {1} for {2} ms", id, peer.Address,
                    (long)silence.TotalMilliseconds);
                publish(new PeerUnreachable(id, peer.Address, silence));
            }

            if (silence >= ProbeInterval) ProbeConnection(id, peer, now, self);

            // Such a peer is not silent, and the log has said what to do.
            if (_dropped.Count > 0 && _dropped.ContainsKey(RaftDroppedMessages.OfUnsupportedRelease(id))) continue;
            if (!peer.IsWarned && silence > settings.PeerUnreachableWarningAfter)
            {
                (peer.IsWarned, peer.WarnedAt) = (true, now);
                log.Warning("Node {0} cannot reach node {1} at {2} for {3} s. That node is down, the network is "
                    + "partitioned, or its canonical address is different: Akka.Remote drops messages whose host:port "
                    + "is not exactly the receiver's public-hostname:public-port. TLS on only one of the two, or a "
                    + "refused certificate, looks the same: then both logs say so.{4}",
                    me.Node, id, peer.Address, (long)silence.TotalSeconds,
                    admission is { HasData: false, InitialMembers: not 0 }
                        ? " This node has no data, and a group's first election needs all initial members."
                        : "");
                if (!peer.IsLost) publish(new PeerUnreachable(id, peer.Address, silence));
            }
            else if (peer.IsWarned && now - peer.WarnedAt >= ReminderInterval)
            {
                peer.WarnedAt = now;
                log.Warning("Node {0} still cannot reach node {1} at {2}, after {3} min. Restart or remove that node.",
                    me.Node, id, peer.Address, (long)silence.TotalMinutes);
            }
        }
    }

    /// <summary>
    /// After a pause of the remote process, Akka.Remote may forever keep a connection that nobody reads there. A live
    /// ActorSystem answers <see cref="Identify"/> even if its node has stopped. Without an answer, the connection is
    /// replaced.
    /// </summary>
    void ProbeConnection(NodeId id, Peer peer, TimeSpan now, IActorRef self)
    {
        if (now - peer.ProbedAt < ProbeInterval) return;
        if (peer.IsProbePending && now - peer.ProbedAt < ReconnectAfter - ProbeInterval) return;
        peer.ProbedAt = now;
        if (!peer.IsProbePending) Probe(id, peer, self);
        else Reconnect(RouteTo(id, peer));
        peer.IsProbePending = !peer.IsProbePending;
    }

    /// <summary>
    /// A peer campaigns while this node has no leader either. If the two have dialed each other at the same time,
    /// Akka.Remote may have left their connection one-way. A peer that keeps sending is not paused, so its connection
    /// is replaced after a few probes without an answer.
    /// </summary>
    /// <remarks>
    /// A probe also goes unanswered behind a backlog of the application's messages, which would be dropped. So only a
    /// connection that is nearly idle is replaced before <see cref="ReconnectAfter"/>.
    /// </remarks>
    public void OnCampaign(NodeId id, TimeSpan now, IActorRef self)
    {
        if (!_peers.TryGetValue(id, out var peer)) return;
        // Requests that were queued during a pause arrive together, and leave no time for an answer.
        var interval = now - peer.CampaignedAt;
        if (interval < settings.ElectionTimeoutMin / 2) return;
        peer.CampaignedAt = now;
        peer.Campaigns = interval < ProbeInterval ? peer.Campaigns + 1 : 1;
        if (peer.Campaigns == 1) peer.CampaignsSince = now;
        var traffic = TrafficWith(RouteTo(id, peer));
        // The count falls when one of two connections closes.
        peer.IdleIntervals = traffic - peer.TrafficAtCampaign is >= 0 and < MaxIdleTraffic ? peer.IdleIntervals + 1 : 0;
        peer.TrafficAtCampaign = traffic;
        var isIdle = peer.IdleIntervals >= CampaignsBeforeReconnect - 1;
        if (peer.Campaigns >= CampaignsBeforeReconnect && (isIdle || now - peer.CampaignsSince >= ReconnectAfter))
        {
            peer.Campaigns = 0;
            log.Info("peer {0} campaigns, but its ActorSystem answers nothing: the connection to {1} is replaced", id,
                RouteTo(id, peer));
            Reconnect(RouteTo(id, peer));
        }
        // Most elections end with their first campaign.
        else if (peer.Campaigns > 1) Probe(id, peer, self);
    }

    void Probe(NodeId id, Peer peer, IActorRef self) =>
        Bundler.TellNow(NodeAt(RouteTo(id, peer)), new Identify(ProbePrefix + id), self);

    /// <summary>Returns false if the answer is not to a probe of a peer.</summary>
    public bool OnProbeAnswered(object messageId)
    {
        if (messageId is not string probe || !probe.StartsWith(ProbePrefix, StringComparison.Ordinal)) return false;
        if (_peers.TryGetValue(new NodeId(probe[ProbePrefix.Length..]), out var peer))
            (peer.IsProbePending, peer.Campaigns) = (false, 0);
        return true;
    }

    public void ExpectAnswers(TimeSpan now)
    {
        foreach (var peer in _peers.Values)
        {
            if (peer.EverHeard && !peer.IsLost) peer.SilentSince = now;
        }
    }

    void RememberWhereToReply(PeerHeader header)
    {
        // Other nodes get replies too (thesis 4.1), but must not fill the memory.
        if (_repliesTo.Count >= MaxReplyAddresses && !_repliesTo.ContainsKey(header.From)) _repliesTo.Clear();
        _repliesTo[header.From] = (header.FromAddress, header.FromStorage);
    }

    void Heard(NodeId id, Peer peer, TimeSpan now)
    {
        if (!peer.EverHeard || peer.IsLost)
        {
            log.Info("peer {0} found at {1}", id, RouteTo(id, peer));
            publish(new PeerReachable(id, RouteTo(id, peer)));
            // Earlier refusals were about other data.
            _dropped.Remove(RaftDroppedMessages.OfOtherHistory(id));
        }

        peer.EverHeard = true;
        peer.IsLost = peer.IsProbePending = false;
        peer.IsWarned = false;
        peer.WhyStopped = null;
        peer.SilentSince = now;
        peer.HeardAt = now;
    }

    Handshake HandshakeOf(PeerHeader header, bool isReply) => new(header, isReply)
    {
        Capabilities = Capabilities,
        Release = RaftReleaseStatus.Current,
        Build = Build,
        Deaths = Deaths(),
        State = State,
    };

    void SendHandshake(NodeId id, Peer peer, TimeSpan now, IActorRef self)
    {
        peer.LastHandshake = now;
        var handshake = HandshakeOf(HeaderTo(id), isReply: false);
        Bundler.Tell(NodeAt(RouteTo(id, peer)), handshake, self);
        if (UnprovenHint(id, peer) is { } hint) Bundler.Tell(NodeAt(hint), handshake, self);
    }

    /// <summary>The address to send to. A hint may be wrong, so it counts once the peer has sent from it.</summary>
    string RouteTo(NodeId id, Peer peer) =>
        Hints.Of(id) is { } hint && UnprovenHint(id, peer) is null ? hint : peer.Address;

    string? UnprovenHint(NodeId id, Peer peer) =>
        Hints.Of(id) is { } hint && hint != peer.Address
        && !(_repliesTo.TryGetValue(id, out var spoken) && spoken.Address == hint) ? hint : null;

    ICanTell NodeAt(string address)
    {
        if (_nodes.TryGetValue(address, out var node)) return node;
        if (_nodes.Count >= MaxReplyAddresses) _nodes.Clear();
        return _nodes[address] = nodeAt(address);
    }

    public PeerHeader HeaderTo(NodeId to, StorageId? storage = null) =>
        new(me.Cluster, me.Group, to, me.Node, me.Storage, ownAddress, incarnation, admission.InitialMembers)
        {
            ToStorage = storage ?? admission.StorageOf(to),
            Configuration = admission.NamedBy,
            RecoveryEpoch = admission.OwnHistory ?? 0,
            HighestFormat = HighestFormat,
            HasData = admission.HasData,
        };

    sealed class Peer
    {
        public required string Address { get; set; }

        public string? FormerAddress { get; set; }

        public TimeSpan SilentSince { get; set; }

        public TimeSpan LastHandshake { get; set; }

        public TimeSpan LastTryAt { get; set; }

        public TimeSpan? HeardAt { get; set; }

        public PeerStart? Start { get; set; }

        /// <summary>The highest format that the peer reads; 0 until it has announced that.</summary>
        public int HighestFormat { get; set; }

        public string? Release { get; set; }

        public string? WhyStopped { get; set; }

        public TimeSpan ProbedAt { get; set; }

        /// <summary>Its ActorSystem has not answered the last probe yet.</summary>
        public bool IsProbePending { get; set; }

        public TimeSpan? CampaignedAt { get; set; }

        /// <summary>Its campaigns in a row since it last answered a probe.</summary>
        public int Campaigns { get; set; }

        public TimeSpan CampaignsSince { get; set; }

        public long? TrafficAtCampaign { get; set; }

        /// <summary>For how many intervals between campaigns its connection has been nearly idle.</summary>
        public int IdleIntervals { get; set; }

        public bool EverHeard { get; set; }

        public bool IsLost { get; set; }

        public bool IsWarned { get; set; }

        public TimeSpan WarnedAt { get; set; }
    }
}

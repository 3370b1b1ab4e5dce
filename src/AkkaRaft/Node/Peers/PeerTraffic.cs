using Akka.Event;

namespace AkkaRaft.Node;

/// <summary>
/// Connects the core to its peers. The core sees only messages whose header <see cref="PeerAdmission"/> accepts.
/// </summary>
internal sealed class PeerTraffic(NodeContext context, ActiveNode node, PeerLinks peers, PeerAdmission admission,
    HistoryTracker history, Agreement agreement, AutoJoin autoJoin, PeerMemory memory, RecoveredState recovered,
    FatalHandlers fatal)
{
    /// <summary>After this many election timeouts without a leader, a node is not in a live majority.</summary>
    const int ElectionsBeforeGivingUp = 4;

    public void Start() => peers.SendHandshakes(node.ReadySince, context.Self);

    public void OnTick()
    {
        var (state, now) = (node.State, context.Now.Monotonic);
        var isCandidate = state.Role is RaftRole.PreCandidate or RaftRole.Candidate;
        peers.OnTick(now, state.Role == RaftRole.Leader, isCandidate ? now - state.LeaderContact : TimeSpan.Zero,
            context.Self);
        // A leader needs each member's capabilities, for its agreements and to find a successor.
        if (state.Role != RaftRole.Leader) return;
        foreach (var member in agreement.Unannounced(state.Configuration))
            peers.RequestHandshake(member, now, context.Self);
    }

    public void Send(NodeId to, RaftMessage message)
    {
        // Another process may have claimed this node's journal, and then this one must not send.
        if (context.Options.Claim.IsCurrent) peers.Send(to, message, context.Now.Monotonic, context.Self);
    }

    public RaftStatus AddTo(RaftStatus status) => status with
    {
        Peers = [.. status.Peers.Select(peer => peer with
        {
            Address = peers.AddressOf(peer.Node) ?? peer.Address,
            WhyStopped = peers.WhyStopped(peer.Node),
            Release = peers.ReleaseOf(peer.Node, agreement.AnnouncedBy(peer.Node)),
        })],
        Dropped = [.. peers.Dropped.OrderBy(kind => kind.Key, StringComparer.Ordinal)
            .Select(kind => new RaftDroppedMessages(kind.Key, kind.Value))],
    };

    public void Receive(PeerHeader header, RaftMessage message)
    {
        if (!Accepts(header) || message.From != header.From) return;
        agreement.OnMessage(header);
        admission.OnAccepted(header, message);
        if (!history.AdoptHistory(header, message)) return;
        memory.Hear(header, message);
        if (message is VoteRequest { Kind: ElectionKind.PreVote } && !node.State.LeaderIsAlive)
            peers.OnCampaign(header.From, context.Now.Monotonic, context.Self);
        node.Step(admission.IsUnnamed(header) ? message with { FromStorage = header.FromStorage } : message);
    }

    /// <returns>What this node's journals have lost, according to the peer; null if nothing.</returns>
    public string? OnHandshake(Handshake handshake)
    {
        admission.OnHandshake(handshake);
        if (!Accepts(handshake.Header, handshake.IsReply)) return null;
        if (WhatIsMissing(handshake) is { } missing) return missing;
        fatal.OnReport(handshake.Header.From, handshake.Deaths);
        node.Step(new PeerActive(handshake.Header.From));
        agreement.OnHandshake(handshake.Header, handshake.Capabilities, handshake.Build, handshake.State);
        peers.OnHandshake(handshake, memory.BeforeStartOf(handshake.Header), context.Self);
        return null;
    }

    /// <summary>Checks a header, and may answer a refused sender, but never a reply: that would loop.</summary>
    bool Accepts(PeerHeader header, bool isReply = false)
    {
        var state = node.State;
        var now = context.Now.Monotonic;
        if (admission.RevealsExistingCluster(header, now))
        {
            var reason = $"it does not bootstrap a cluster, because node {header.From} at {header.FromAddress} already "
                + $"has data of group {header.Group} in cluster {header.Cluster}";
            // A member that joined later may belong to this node's own cluster, whose leader is about to send.
            if (header.InitialMembers == 0)
                context.Log.Info("node {0}: {1}. It waits for a leader", context.Id, reason);
            else context.Log.Warning("node {0}: {1}. {2}", context.Id, reason, ClustersDiagnosis.InsteadOfBootstrap);
            node.Step(new ClusterHeard());
        }

        if (admission.Of(header) is { Dropped: { } kind, Why: var why })
        {
            peers.Drop(kind, why);
            autoJoin.OnDropped(header);
            if (!isReply) peers.SendOwnHistory(header, now, context.Self);
            var (index, committed) = state.Configurations.CommittedWithIndex(state.CommitIndex);
            if (admission.CommittedStorageInsteadOf(header, index, committed) is { } known)
                peers.Refuse(header, known, index, now, context.Self);
            return false;
        }

        peers.OnMessage(header, now);
        if (peers.UpdateHighestFormat(header)) node.Step(new PeerFormatSeen(header.From, header.HighestFormat));
        var isInitialMember = MemberStorages.IsBootstrapping(state) && admission.IsUnnamed(header);
        if (isInitialMember
            && !(state.MetInitialMembers.TryGetValue(header.From, out var met) && met == header.FromStorage))
            node.Step(new InitialMemberSeen(header.From, header.FromStorage));
        return true;
    }

    public RaftNodeException? WhyLeftBehind(PeerHeader header) =>
        admission.WhyLeftBehind(header, isOfLivingMajority: node.State.LeaderWasHeard
            || context.Now.Monotonic - node.State.LeaderContact
                < ElectionsBeforeGivingUp * context.Settings.ElectionTimeoutMax);

    // During a repair the configuration here is too old to tell whether the peer lags. A storage that has never
    // been a member waits to be added: the peer may lag, or still have data from before a forced recovery.
    public RaftNodeException? WhyReplaced(IdentityRefused refused) => node.State.Repair is not null
        || !node.State.Configurations.WasEverMember(context.Id, node.State.Storage) ? null
        : admission.WhyReplaced(
            refused, hasLeader: node.State.Leader is not null, node.State.Configurations.EffectiveIndex);

    /// <summary>
    /// Journals may hold less than this node had acknowledged to a peer: a database failed over to a standby without
    /// the newest rows, or an old copy of a folder was restored. Then the node could vote twice, or count for entries
    /// that it lacks. If its term is later than the peer's record, the log may have been truncated legitimately.
    /// Entries that a vote floor covers are being repaired.
    /// </summary>
    string? WhatIsMissing(Handshake handshake)
    {
        if (handshake.Confirmed is not { } confirmed || confirmed.Incarnation != context.Incarnation) return null;
        if (LostOf(confirmed, handshake.Header.From) is not { } what) return null;
        context.Options.Claim.Lose(new LostRows(confirmed.Term, LogIndex.Max(confirmed.Stored, node.OpenedWith)));
        return $"node {handshake.Header.From} had heard it confirm {what}";
    }

    string? LostOf(Confirmed confirmed, NodeId witness)
    {
        if (confirmed.Term > recovered.Term)
            return $"term {confirmed.Term}; term {recovered.Term} is what it started with";
        if (confirmed.Term < recovered.Term) return null;
        if (confirmed.IsVote && recovered.VotedFor != witness) return $"its vote of term {confirmed.Term}";
        var last = node.OpenedWith;
        if (confirmed.Stored > LogIndex.Max(last, recovered.Floor?.Last.Index ?? last))
            return $"entry {confirmed.Stored}; its log ended at entry {last} when it started";
        return null;
    }
}

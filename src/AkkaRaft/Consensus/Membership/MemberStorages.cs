namespace AkkaRaft.Consensus;

/// <summary>
/// Binds each member to its disk: a leader writes the member's storage id into the configuration on first contact. The
/// same node id on another disk lacks what the member acknowledged: a disk was wiped, or the id is reused (B71).
/// </summary>
internal static class MemberStorages
{
    /// <summary>
    /// Records a storage id, but only under the first configuration, which has none: for a member that was added later,
    /// an old message from another disk might come first (B93).
    /// </summary>
    public static void OnMet(NodeState node, InitialMemberSeen met)
    {
        // The first election needs this node's vote. Until then the former disk has acknowledged nothing, and refusing
        // the new one would prevent that election.
        if (node.Term == Term.Zero && Bootstrapping.NeedsAllVotes(node)) node.MetInitialMembers.Remove(met.Node);
        if (IsBootstrapping(node) && node.Configuration.Find(met.Node) is { Storage: null })
            node.MetInitialMembers.TryAdd(met.Node, met.Storage);
    }

    /// <summary>
    /// Whether the sender is an initial member whose storage id has changed. It neither votes for this node nor gets
    /// its vote: a leader that this node has not seen yet may have committed what the first disk acknowledged (B71).
    /// </summary>
    public static bool IsOfAnother(NodeState node, RaftMessage message) =>
        message.FromStorage is { } storage && IsBootstrapping(node)
        && node.MetInitialMembers.TryGetValue(message.From, out var met) && met != storage;

    /// <summary>
    /// Whether the initial configuration, bootstrapped or restored, is in force. Only that one has no storage ids: the
    /// first leader records at least its own.
    /// </summary>
    public static bool IsBootstrapping(NodeState node) =>
        !node.Configuration.Members.IsEmpty && node.Configuration.Members.All(member => member.Storage is null);

    /// <summary>
    /// Records the sender's storage id. Call it only for a heartbeat round that began when the node was a member: an
    /// earlier node with the same id never saw that round (B93).
    /// </summary>
    public static void OnAnswer(LeaderState leader, AppendEntriesReply reply)
    {
        if (reply.FromStorage is { } storage) leader.MetStorages[reply.From] = storage;
    }

    /// <summary>The member that has sent a message, which names the last round that its sender has seen.</summary>
    /// <returns>Null if the sender is no member, or may be a former node with that member's id (B93).</returns>
    public static Progress? SenderOf(LeaderState leader, RaftMessage message, long round) =>
        leader.Peers.TryGetValue(message.From, out var peer) && round >= peer.FirstRound
        && !IsOfAnother(leader, message) ? peer : null;

    /// <summary>Whether this leader knows the sender's node id with another storage id (B71).</summary>
    public static bool IsOfAnother(LeaderState leader, RaftMessage reply) =>
        reply.FromStorage is { } storage && leader.MetStorages.TryGetValue(reply.From, out var met) && met != storage;

    public static bool HasNewStorages(NodeState node)
    {
        foreach (var member in node.Configuration.Members)
        {
            if (member.Storage is null && StorageOf(node, member.Id) is not null) return true;
        }

        return false;
    }

    /// <summary>Whether the log has the member's storage id; true if nodes run without storage ids.</summary>
    public static bool IsKnown(NodeState node, Member member) => node.Storage is null || member.Storage is not null;

    public static Configuration Bind(NodeState node, Configuration configuration) =>
        configuration.With(member => member.Storage is null
            ? member with { Storage = StorageOf(node, member.Id) }
            : member);

    /// <summary>
    /// A new leader's no-op, and in the same write the storage ids that the log lacks. They change no quorum, so they
    /// need not wait for the no-op: the initial members are bound before anything is committed. After a bootstrap by
    /// auto-join no other node has the configuration at all.
    /// </summary>
    public static IReadOnlyList<LogEntry> FirstEntries(NodeState node, NoOpEntry noOp)
    {
        var isUnwritten = node.Log.Last == EntryId.Zero && node.Configuration.Names(node.Self, node.Storage);
        if (node.Configurations.EffectiveIndex > node.CommitIndex || !(isUnwritten || HasNewStorages(node)))
            return [noOp];
        return [noOp, new ConfigurationEntry(new EntryId(noOp.Index.Next, noOp.Term), noOp.Time,
            Bind(node, node.Configuration)) { Moment = noOp.Moment }];
    }

    /// <summary>
    /// How many entries must be sent together. A node that has the first no-op but not the storage ids after it gets no
    /// vote from an empty member (<see cref="MayVote"/>), and gives none to it. If the leader then crashes before its
    /// own write, a group of two never elects another.
    /// </summary>
    public static int InseparableAfter(NodeState node, EntryId previous) =>
        previous == EntryId.Zero && node.Log.Last.Index.Value >= 2 && node.Log[new LogIndex(2)] is ConfigurationEntry
            ? 2
            : 1;

    /// <summary>
    /// A voter without a log may have lost it. It votes for a candidate whose log has its storage id; an initial member
    /// also for one without a log, as when a cluster begins. Any other candidate may lack what the lost log
    /// acknowledged (B71). A node that waits to be added is not an initial member.
    /// </summary>
    public static bool MayVote(NodeState node, VoteRequest request) =>
        node.Storage is null || node.Log.Last != EntryId.Zero || request.VoterStorage == node.Storage
        || (request.LastEntry == EntryId.Zero && !node.Configuration.Members.IsEmpty);

    static StorageId? StorageOf(NodeState node, NodeId member)
    {
        if (member == node.Self) return node.Storage;
        if (node.Leadership is { } leader && leader.MetStorages.TryGetValue(member, out var storage)) return storage;
        return IsBootstrapping(node) && node.MetInitialMembers.TryGetValue(member, out var first) ? first : null;
    }
}

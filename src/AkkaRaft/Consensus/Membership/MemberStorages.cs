namespace AkkaRaft.Consensus;

/// <summary>
/// A voter is its name and its storage, which a leader writes into the configuration when it meets the member. Another
/// storage of that name lacks what the member acknowledged: a disk was wiped, or the name is used twice (B71).
/// </summary>
internal static class MemberStorages
{
    /// <summary>
    /// Only while the first configuration is in force, which names no storage: for a member that was added later, an
    /// old message of other storage might come first (B93).
    /// </summary>
    public static void OnMet(NodeState node, InitialMemberSeen met)
    {
        if (IsBootstrapping(node) && node.Configuration.Find(met.Node) is { Storage: null })
            node.MetInitialMembers.TryAdd(met.Node, met.Storage);
    }

    /// <summary>
    /// An initial member whose storage has changed neither votes for this node nor gets its vote: a leader that this
    /// node has not seen yet may have committed what the first storage acknowledged (B71).
    /// </summary>
    public static bool IsOfAnother(NodeState node, RaftMessage message) =>
        message.FromStorage is { } storage && IsBootstrapping(node)
        && node.MetInitialMembers.TryGetValue(message.From, out var met) && met != storage;

    /// <summary>
    /// The initial configuration, bootstrapped or restored, is in force: the first leader names at least its own
    /// storage.
    /// </summary>
    public static bool IsBootstrapping(NodeState node) =>
        !node.Configuration.Members.IsEmpty && node.Configuration.Members.All(member => member.Storage is null);

    /// <summary>
    /// Only for a round that began when the node was a member: a node that had its name before never saw it (B93).
    /// </summary>
    public static void OnAnswer(LeaderState leader, AppendEntriesReply reply)
    {
        if (reply.FromStorage is { } storage) leader.MetStorages[reply.From] = storage;
    }

    /// <summary>This leader has met other storage of that name, which lacks what this one stores (B71).</summary>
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

    /// <summary>Whether the log names the member's storage; true where nodes have none.</summary>
    public static bool IsKnown(NodeState node, Member member) => node.Storage is null || member.Storage is not null;

    public static Configuration Bind(NodeState node, Configuration configuration) =>
        configuration.With(member => member.Storage is null
            ? member with { Storage = StorageOf(node, member.Id) }
            : member);

    /// <summary>
    /// The no-op, and in the same write the storages that the log lacks. They change no quorum, so they need not wait
    /// for the no-op: the initial members are bound before anything is committed. After a bootstrap by auto-join no
    /// other node has the configuration at all.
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
    /// How many entries must be sent together. A node that has the first no-op but not the storages behind it gets no
    /// vote from an empty member (<see cref="MayVote"/>), and gives none to it. If the leader then crashes before its
    /// own write, a group of two never elects another.
    /// </summary>
    public static int InseparableAfter(NodeState node, EntryId previous) =>
        previous == EntryId.Zero && node.Log.Last.Index.Value >= 2 && node.Log[new LogIndex(2)] is ConfigurationEntry
            ? 2
            : 1;

    /// <summary>
    /// A voter without a log may have lost it. It votes for a candidate whose log names this very storage; an initial
    /// member also for one without a log, as when a cluster begins. Any other candidate may lack what the lost log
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

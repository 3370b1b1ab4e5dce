namespace AkkaRaft.Consensus;

/// <summary>
/// The configurations in the log, oldest first. The last one takes effect as soon as it is appended (Raft 6); if its
/// entry is truncated, the previous one is in force again (B65).
/// </summary>
internal sealed class ConfigurationHistory
{
    readonly List<(LogIndex Index, Configuration Configuration)> _history = [];
    readonly HashSet<NodeId> _initialMembers = [];
    readonly HashSet<(NodeId Node, StorageId? Storage)> _everMembers = [];
    readonly bool _isInitialMember;

    /// <summary>
    /// The log begins with <paramref name="first"/>; the storage was bootstrapped with <paramref name="initial"/>.
    /// </summary>
    public ConfigurationHistory(LogIndex index, Configuration first, Configuration initial)
    {
        Add(index, first);
        _isInitialMember = !initial.Members.IsEmpty;
        foreach (var member in initial.Members) _initialMembers.Add(member.Id);
    }

    public Configuration Effective => _history[^1].Configuration;

    public LogIndex EffectiveIndex => _history[^1].Index;

    public Configuration CommittedAt(LogIndex commitIndex) => CommittedWithIndex(commitIndex).Configuration;

    /// <summary>The newest committed configuration, and the index from which it is known to be in force.</summary>
    public (LogIndex Index, Configuration Configuration) CommittedWithIndex(LogIndex commitIndex) =>
        _history.FindLast(h => h.Index <= commitIndex) is { Configuration: not null } found ? found : _history[0];

    /// <summary>
    /// Whether the node, with this storage id (its disk's identity), is or was a member. A leader's snapshot clears
    /// this: only members get one, whatever its configuration says.
    /// </summary>
    public bool WasEverMember(NodeId node, StorageId? storage) =>
        _initialMembers.Contains(node) || _everMembers.Contains((node, storage));

    /// <summary>Whether the node votes in the newest configuration known to be committed, or in a later one.</summary>
    public bool MayVote(NodeId node, StorageId? storage, LogIndex commitIndex)
    {
        var committed = Math.Max(0, _history.FindLastIndex(h => h.Index <= commitIndex));
        return _history.FindIndex(committed, h => IsVoter(h.Configuration, node, storage)) >= 0;
    }

    /// <summary>
    /// Whether the node votes with this storage id. While it catches up, old configurations may use its node id for the
    /// disk that it replaces. If that was the only voter, it would elect itself beside the real leader. A first
    /// configuration has no storage ids, and means the disks that began with it.
    /// </summary>
    public bool IsVoter(Configuration configuration, NodeId node, StorageId? storage) =>
        configuration.IsVoter(node) && (storage is null || (configuration.Find(node)!.Storage is { } named
            ? named == storage
            : _isInitialMember || configuration.Members.Any(member => member.Storage is not null)));

    /// <summary>Drops configurations before the one in force at the index, which a truncation may restore.</summary>
    public void CompactTo(LogIndex index)
    {
        var first = _history.FindLastIndex(h => h.Index <= index);
        if (first > 0) _history.RemoveRange(0, first);
    }

    /// <summary>The log restarts after a snapshot with this configuration (B57).</summary>
    public void Restart(LogIndex index, Configuration first)
    {
        _history.Clear();
        _initialMembers.Clear();
        _everMembers.Clear();
        Add(index, first);
    }

    /// <returns>Whether another configuration is in force now.</returns>
    public bool OnAppended(AppendToLog appended)
    {
        var before = Effective;
        _history.RemoveAll(h => h.Index > appended.Previous.Index && h.Index > _history[0].Index);
        foreach (var part in appended.Entries.Parts())
        {
            if (part.Holder is ConfigurationEntry change) Add(change.Index, change.Configuration);
        }

        return !ReferenceEquals(before, Effective);
    }

    void Add(LogIndex index, Configuration configuration)
    {
        _history.Add((index, configuration));
        foreach (var member in configuration.Members) _everMembers.Add((member.Id, member.Storage));
    }
}

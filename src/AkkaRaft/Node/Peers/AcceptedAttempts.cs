namespace AkkaRaft.Node;

/// <summary>
/// An empty node's side of a bootstrap: which attempts it accepts, and which cluster it may follow. It does no I/O. An
/// attempt is a proposed first configuration: the storage id of each initial member, and a random recovery epoch. It is
/// complete when all initial members have accepted it; only then may its cluster hold an election.
/// </summary>
/// <remarks>
/// <para>Of two complete attempts the earlier one never commits an entry, if one initial member never gets a second
/// storage. That holds whatever is delayed or restarted, also while replaced processes of others still run:</para>
/// <list type="number">
/// <item>A node accepts an attempt only if it has accepted none since the report that the attempt was made from. So all
/// nodes that accept both X and Y do it in the same order; say X first.</item>
/// <item>It accepts Y only if the storages that Y shares with X leave no majority of X. The member that kept its
/// storage has accepted both, and so has checked this.</item>
/// <item>All of Y's storages were empty when they accepted Y. From then on such a node follows X only if it hears that
/// X has committed, or that a storage named in Y durably holds entries of X. Neither can be true before the first of
/// them takes an entry of X. So none ever does, and X has no majority.</item>
/// </list>
/// </remarks>
internal sealed class AcceptedAttempts(NodeId self, StorageId storage, IReadOnlyList<Configuration> stored)
{
    bool _followsCommitted;

    /// <summary>Oldest first. The node must not report the newest attempt until it is durable.</summary>
    public IReadOnlyList<Configuration> All { get; private set; } = stored;

    /// <summary>The only recovery epoch whose messages the node accepts while it is empty; null for any.</summary>
    public ulong? Follows { get; private set; } = stored is [.., var last] ? last.RecoveryEpoch : null;

    /// <summary>
    /// The last offer was refused: it omits the storage ids of a majority of an earlier attempt, which may have data.
    /// </summary>
    public bool HasLostMajority { get; private set; }

    public JoinReport Report(Term term) =>
        new(JoinData.Empty, All is [.., var last] ? last.RecoveryEpoch : 0, All.Count, term);

    /// <summary>Accepts the offered attempt if that is safe. Call it only while the node is empty.</summary>
    public bool TryAccept(BootstrapOffer offer)
    {
        var attempt = offer.Attempt;
        if (offer.After != All.Count || !attempt.Names(self, storage)) return false;
        HasLostMajority = All.Any(earlier => earlier.Quorum.Holds(id => !attempt.Names(id, earlier.Find(id)!.Storage)));
        if (HasLostMajority) return false;
        (All, Follows, _followsCommitted) = ([.. All, attempt], attempt.RecoveryEpoch, false);
        return true;
    }

    /// <summary>Lets the node follow the sender's cluster, if no attempt that it accepted later can complete.</summary>
    public void Hear(NodeId from, StorageId fromStorage, JoinReport report)
    {
        if (All.Count == 0 || !report.HasData) return;
        var isCommitted = report.Data == JoinData.Committed;
        var later = All.Reverse().TakeWhile(attempt => attempt.RecoveryEpoch != report.RecoveryEpoch);
        if (isCommitted || (!_followsCommitted && later.All(attempt => attempt.Names(from, fromStorage))))
            (Follows, _followsCommitted) = (report.RecoveryEpoch, isCommitted);
    }
}

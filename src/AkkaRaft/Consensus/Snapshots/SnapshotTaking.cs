namespace AkkaRaft.Consensus;

/// <summary>When a node takes a snapshot, and how far it then compacts its log (Raft 7, thesis 5.1).</summary>
internal static class SnapshotTaking
{
    /// <summary>The most snapshots kept: the newest and one being sent. Writing a third fills the store.</summary>
    const int MaxKept = 2;

    /// <summary>The least log, in snapshot intervals, kept for a peer that gets a snapshot slowly.</summary>
    const int IntervalsForSlowPeers = 4;

    /// <summary>Up to this size a snapshot is cheap, and the configured interval applies.</summary>
    const long SmallSnapshot = 16 * 1024 * 1024;

    /// <summary>One snapshot answers all requests that it covers, and the next one the others.</summary>
    public static void OnRequest(NodeState node, RequestSnapshot request, Effects effects)
    {
        Invariant.Holds(request.AtLeast <= node.Applied);
        node.SnapshotRequests.Add(request);
        TakeIfDue(node, effects);
    }

    /// <summary>The entries leave the log when a snapshot covers them, and the archive has had its time.</summary>
    public static void OnDiscard(NodeState node, LogIndex upTo, Effects effects)
    {
        Invariant.Holds(upTo <= node.Applied);
        if (upTo > node.Obsolete) node.Archive.OnObsolete(node.Now.Monotonic);
        node.Obsolete = LogIndex.Max(node.Obsolete, upTo);
        Compact(node, effects);
    }

    /// <summary>
    /// Takes a snapshot if one is due. It also runs at each tick: one may become due while another is written or sent,
    /// and without new writes the log would stay.
    /// </summary>
    public static void TakeIfDue(NodeState node, Effects effects)
    {
        AnswerRequests(node, effects);
        EndSlowTransfers(node, effects);
        if (node.Log.Base.Index < node.Obsolete && !node.Archive.DelaysObsolete(node)) Compact(node, effects);
        if (node.Log.Base.Index < LogIndex.Min(node.Budget.MustCompactTo, node.Applied)) Compact(node, effects);
        if (!IsDue(node) || node.Applying > node.Log.Durable || !node.Log.TryGetId(node.Applying, out var last)) return;

        node.Taking = new SnapshotMeta(last, node.Configurations.CommittedAt(node.Applying))
            { Moment = node.MomentOf(last.Index) };
        node.LastSnapshotTry = node.Applying;
        node.Budget.OnSnapshotBegun();
        node.Buffers.OnFlushBegun();
        node.SnapshotShare = node.Random.Fraction();
        effects.Add(new TakeSnapshot(node.Taking));
    }

    /// <summary>
    /// Replaces a corrupt snapshot from the state machine, which has all that it had, even at the same index. Peers
    /// that were being sent the corrupt one get the next when they answer again.
    /// </summary>
    public static void OnCorrupt(NodeState node, StoredSnapshot corrupt, Effects effects)
    {
        if (corrupt == node.Snapshot) node.ReplaceSnapshotAt ??= node.Now.Monotonic;
        foreach (var peer in node.Leadership?.Peers.Values.Where(peer => peer.Transfer?.Snapshot == corrupt) ?? [])
            peer.GiveUpTransfer();
        TakeIfDue(node, effects);
    }

    /// <summary>A due snapshot may have waited for the disk, and the state machine with it.</summary>
    public static void OnDurable(NodeState node, Effects effects)
    {
        if (WaitsForDisk(node)) return;
        TakeIfDue(node, effects);
        MachineFeed.Feed(node, effects);
    }

    /// <summary>
    /// A snapshot must not hold what is not durable here (B41). When one is due, the state machine waits for a leader's
    /// slow disk: under load the log would otherwise grow without bound.
    /// </summary>
    public static bool WaitsForDisk(NodeState node) => node.Applying > node.Log.Durable && IsDue(node);

    public static void OnTaken(NodeState node, StoredSnapshot taken, Effects effects)
    {
        Invariant.Holds(taken.Meta == node.Taking);
        node.Taking = null;
        node.Buffers.OnFlushed();
        node.Backlog.Release(taken.Last.Index);
        Adopt(node, taken, effects);
        if (node.Options.TablesOnDisk || node.Budget.IsWaiting) MachineFeed.Feed(node, effects);
    }

    static void Adopt(NodeState node, StoredSnapshot taken, Effects effects)
    {
        // A leader's snapshot that covers more may have come meanwhile (B54).
        var replaces = node.ReplaceSnapshotAt is not null && node.Snapshot!.Last == taken.Last;
        if (node.Snapshot is { } newest && newest.Last.Index >= taken.Last.Index && !replaces)
        {
            Retain(node, effects);
            return;
        }

        Invariant.Holds(taken.Last.Index <= node.Applying && node.Log.Matches(taken.Last));
        node.Snapshot = taken;
        node.ReplaceSnapshotAt = null;
        Retain(node, effects);
        Compact(node, effects);
        AnswerRequests(node, effects);
    }

    /// <summary>A snapshot failed, which loses nothing. The next comes after an interval, or on request.</summary>
    public static void OnFailed(NodeState node, SnapshotMeta at, Effects effects)
    {
        Invariant.Holds(at == node.Taking);
        node.Taking = null;
        node.Buffers.OnFlushFailed(node.Now.Monotonic);
        if (node.ReplaceSnapshotAt is not null)
            node.ReplaceSnapshotAt = node.Now.Monotonic + node.Options.ElectionTimeoutMax;
        node.SnapshotRequests.RemoveAll(request =>
        {
            if (request.AtLeast > at.Last.Index) return false;
            effects.Add(new SnapshotRequestEnded(request.RequestId, null));
            return true;
        });
        if (node.Budget.IsWaiting) MachineFeed.Feed(node, effects);
    }

    public static void Retain(NodeState node, Effects effects) => effects.Add(new RetainSnapshots(Kept(node)));

    /// <summary>
    /// Compacts the entries that a durable snapshot covers (B61). It keeps some for followers that lag a little, and
    /// those that a peer needs after a snapshot that it is receiving or has just received.
    /// </summary>
    public static void Compact(NodeState node, Effects effects)
    {
        if (node.Snapshot is not { } snapshot) return;
        var index = LogIndex.Max(node.Obsolete,
            BeforeLast(node, snapshot, node.Options.TrailingEntries, node.Options.TrailingBytes));
        if (node.Options.ArchiveBytes > 0 && index > node.Log.Base.Index)
            index = node.Archive.Limit(node, index, bytes => BeforeLast(node, snapshot, double.MaxValue, bytes));
        index = LogIndex.Max(index, node.Budget.MustCompactTo);
        // the state machine needs the rest itself
        index = LogIndex.Min(index, LogIndex.Min(snapshot.Last.Index, node.Applied));
        foreach (var snapshotSent in BeingSent(node)) index = LogIndex.Min(index, snapshotSent.Last.Index);
        foreach (var peer in Following(node, snapshot)) index = LogIndex.Min(index, peer.Match);
        if (index <= node.Log.Base.Index) return;
        node.Log.CompactTo(index);
        node.Configurations.CompactTo(index);
        effects.Add(new CompactLog(node.Log.Base));
    }

    // Bounded in bytes too, since entries may be large.
    static LogIndex BeforeLast(NodeState node, StoredSnapshot snapshot, double maxEntries, double maxBytes)
    {
        var (index, entries, bytes) = (snapshot.Last.Index, 0, 0L);
        while (index > node.Log.Base.Index && ++entries <= maxEntries
            && (bytes += node.Log.SizeOf(index, index)) <= maxBytes)
            index = index.Previous;
        return index;
    }

    // A peer that has just got a snapshot needs some log behind it: under load it would otherwise need one snapshot
    // after the other.
    static List<Progress> Following(NodeState node, StoredSnapshot snapshot)
    {
        var following = node.Leadership?.Peers.Values.Where(peer => peer.FollowsSnapshot).ToList() ?? [];
        if (following.Count == 0) return following;
        // Large snapshots are many intervals apart.
        var first = node.Options.TablesOnDisk || snapshot.Length > SmallSnapshot
            ? BeforeLast(node, snapshot, double.MaxValue, BytesForSlowPeers(node, snapshot))
            : BeforeLast(node, snapshot, (double)node.Options.SnapshotEntries * IntervalsForSlowPeers,
                (double)node.Options.SnapshotBytes * IntervalsForSlowPeers);
        first = LogIndex.Max(first, node.Budget.MustCompactTo);
        foreach (var peer in following)
        {
            var isSilent = node.Now.Monotonic - peer.LastContact > 2 * node.Options.ElectionTimeoutMax;
            if (isSilent || peer.Match < first || peer.Match >= snapshot.Last.Index) peer.StopRetainingLog();
        }

        return following.FindAll(peer => peer.FollowsSnapshot);
    }

    static bool IsDue(NodeState node)
    {
        // Random: if all nodes took theirs at once, the whole group would be slow.
        var share = 0.5 + (node.SnapshotShare / 2);
        var isNeeded = IsAskedFor(node) || node.Budget.IsSnapshotDue;
        // With tables on disk a snapshot is a cheap flush. No transfer may delay it: the machine would soon wait.
        if (node.Options.TablesOnDisk)
            return MayTake(node)
                && (isNeeded || HavePassed(node, share) || node.Buffers.IsFlushDue(share, node.Now.Monotonic));
        return MayTake(node) && (isNeeded || (HavePassed(node, share) && IsWorthWriting(node, share)))
            && Kept(node).Count < MaxKept;
    }

    /// <summary>The snapshots of a large state write no more bytes than the log does (thesis 5.1.2).</summary>
    static bool IsWorthWriting(NodeState node, double share) =>
        node.Snapshot is not { Length: > SmallSnapshot and var length }
        || node.BytesSinceSnapshot >= length * 2 * share
        || HavePassed(node, share * node.Options.SnapshotMaxIntervals);

    static bool IsAskedFor(NodeState node) => node.Now.Monotonic >= node.ReplaceSnapshotAt
        || (node.Applying > LogIndex.Zero && node.SnapshotRequests.Exists(request => !IsEnough(node, request)));

    static void AnswerRequests(NodeState node, Effects effects) => node.SnapshotRequests.RemoveAll(request =>
    {
        if (!IsEnough(node, request)) return false;
        effects.Add(new SnapshotRequestEnded(request.RequestId, node.Snapshot));
        return true;
    });

    static bool IsEnough(NodeState node, RequestSnapshot request) =>
        node is { Snapshot: { } snapshot, ReplaceSnapshotAt: null } && snapshot.Last.Index >= request.AtLeast;

    /// <summary>
    /// A peer that gets its snapshot more slowly than the log grows would block the next one, and compaction, forever.
    /// It is sent the newest one instead, once the log since then is larger than the snapshot, or than its budget.
    /// </summary>
    static void EndSlowTransfers(NodeState node, Effects effects)
    {
        if (node.Leadership is not { } leader || node.Snapshot is null) return;
        // This runs for each applied batch, which should not have to visit the peers.
        if (!node.Options.TablesOnDisk && !HavePassed(node, IntervalsForSlowPeers) && !node.Budget.IsSnapshotDue
            && node.Budget.MustCompactTo <= node.Log.Base.Index) return;
        List<Progress>? slow = null;
        foreach (var peer in leader.Peers.Values)
        {
            if (peer.Transfer is { } sent && sent.Snapshot != node.Snapshot && IsTooSlow(node, sent))
                (slow ??= []).Add(peer);
        }

        if (slow is null) return;
        node.SlowTransfers += slow.Count;
        foreach (var peer in slow) peer.GiveUpTransfer();
        Retain(node, effects);
        Compact(node, effects);
    }

    static bool IsTooSlow(NodeState node, OutgoingSnapshot sent)
    {
        if (sent.Snapshot.Last.Index < node.Budget.MustCompactTo) return true;
        if (node.Options.TablesOnDisk)
            return node.BytesFed - sent.BytesFedBefore > BytesForSlowPeers(node, sent.Snapshot);
        return MayTake(node) && (node.Budget.IsSnapshotDue
            || (HavePassed(node, IntervalsForSlowPeers) && sent.Snapshot.Length <= node.BytesSinceSnapshot));
    }

    /// <summary>The most log to keep in memory for a slow peer. Tables on disk may exceed the memory.</summary>
    static double BytesForSlowPeers(NodeState node, StoredSnapshot snapshot) => Math.Max(
        (double)node.Options.SnapshotBytes * IntervalsForSlowPeers,
        Math.Min(snapshot.Length, (double)node.Options.SnapshotBytes * node.Options.SnapshotMaxIntervals));

    static bool MayTake(NodeState node) => node.Options.TakesSnapshots && node.Taking is null && !node.IsInstalling;

    /// <summary>Whether this many snapshot intervals have passed since the last snapshot or attempt.</summary>
    static bool HavePassed(NodeState node, double intervals)
    {
        var entries = node.Applying - node.LastSnapshotTry;
        return entries >= 1
            && (entries >= node.Options.SnapshotEntries * intervals
                || node.BytesSinceSnapshot >= node.Options.SnapshotBytes * intervals);
    }

    static List<EntryId> Kept(NodeState node)
    {
        var kept = new List<EntryId>();
        if (node.Snapshot is { } newest) kept.Add(newest.Last);
        foreach (var snapshot in BeingSent(node))
        {
            if (!kept.Contains(snapshot.Last)) kept.Add(snapshot.Last);
        }

        return kept;
    }

    static IEnumerable<StoredSnapshot> BeingSent(NodeState node) =>
        node.Leadership is { } leader
        ? leader.Peers.Values.Where(peer => peer.Transfer is not null).Select(peer => peer.Transfer!.Snapshot)
        : [];
}

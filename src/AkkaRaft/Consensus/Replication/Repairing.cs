namespace AkkaRaft.Consensus;

/// <summary>
/// A node that has lost part of its log gets it again by ordinary replication. Raft's safety depends on this: a
/// committed entry is on a majority, each election needs a vote from that majority, and no node votes for a log that is
/// less up to date than its own. A node that has lost acknowledged entries would break the last step. So it stores a
/// <see cref="VoteFloor"/> before it discards anything, and treats that as the end of its log in elections: it votes
/// only for logs that reach the floor, and does not campaign before its own log does. It then refuses every candidate
/// that it would have refused with its log intact (Alagappan et al., Protocol-Aware Recovery, FAST 2018).
/// </summary>
internal static class Repairing
{
    /// <summary>
    /// At the leader: when a peer reports a new repair, its earlier acknowledgements and replies no longer count.
    /// Otherwise the leader would ignore its rejections forever (B35).
    /// </summary>
    public static void OnReport(NodeState node, Progress peer, ulong repair, Effects effects)
    {
        peer.IsRepairing = repair != 0;
        if (repair == 0 || peer.Repair?.Id == repair) return;
        var leader = node.Leadership!;
        peer.Reset(new RepairAnswer(repair, node.Log.Last), ++leader.Round, leader.LastTransfer + 1);
        // A transfer to the peer may have ended.
        if (node.Snapshot is not null) SnapshotTaking.Retain(node, effects);
    }

    /// <summary>
    /// The answer was made after the loss, by a leader of at least the node's term. That leader's log then had all that
    /// the node acknowledged to it, and all of earlier terms that is committed or ever will be (Raft 5.4.3). So its end
    /// may replace an open floor (one set without knowing where the lost log ended), and no election is needed.
    /// </summary>
    public static void OnAnswer(NodeState node, RepairAnswer? answer, Effects effects)
    {
        if (node.Repair is not { IsAnswered: false } repair || answer?.Id != repair.Id) return;
        repair.IsAnswered = true;
        if (!repair.Floor.IsOpen || repair.Floor.IsReachedBy(answer.Value.Last)) return;
        repair.Floor = new VoteFloor(answer.Value.Last);
        effects.Add(new PersistFloor(repair.Floor));
    }

    /// <summary>
    /// Ends the repair when the part of the log that is durable and equals the leader's reaches the floor: from then on
    /// the log itself refuses what the floor refused.
    /// </summary>
    public static void AfterStep(NodeState node, Effects effects)
    {
        if (node.Repair is not { } repair) return;
        var isComplete = node.Role == RaftRole.Leader || (repair.IsAnswered
            && node.Log.TryGetId(LogIndex.Min(node.Verified, node.Log.Durable), out var last)
            && repair.Floor.IsReachedBy(last));
        if (!isComplete) return;
        node.Repair = null;
        effects.Add(new PersistFloor(null));
    }
}

/// <summary>A repair in progress. Its <paramref name="id"/> is random at each start, and is not 0.</summary>
internal sealed class RepairState(VoteFloor floor, ulong id)
{
    public ulong Id => id;

    public VoteFloor Floor { get; set; } = floor;

    /// <summary>A leader knows of the loss.</summary>
    public bool IsAnswered { get; set; }
}

/// <summary>Where the leader's log ended when it learned of the repair with this id.</summary>
internal readonly record struct RepairAnswer(ulong Id, EntryId Last);

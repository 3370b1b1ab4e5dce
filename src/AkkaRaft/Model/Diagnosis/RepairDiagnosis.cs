namespace AkkaRaft.Model;

/// <summary>
/// Finds out whether vote floors prevent every election. A node that has lost data votes only for logs that reach its
/// floor: the last entry that it may have acknowledged (<see cref="Repairing"/>).
/// </summary>
internal static class RepairDiagnosis
{
    /// <summary>The finding; null if no voter is below its floor, or some voter can win anyway.</summary>
    public static RaftFinding? NoCompleteLog(GroupEvidence group)
    {
        var voters = group.Active.Select(answer => answer.Status).ToList();
        var waiting = voters.FindAll(voter => !ReachesFloor(voter, voter));
        if (waiting.Count == 0 || voters.Exists(CanWin)) return null;

        var absent = group.Voters.Except(voters.Select(voter => voter.Node)).ToList();
        var latest = voters.MaxBy(voter => (voter.LastEntry.Term, voter.LastEntry.Index))!;
        var otherwise = latest.LastEntry == EntryId.Zero
            ? "restore a backup: the nodes that answer have nothing left."
            : "restore a backup, or run akkaraft recover on the node with the latest log (of those that answer, node "
            + $"{latest.Node}): that accepts the loss of all that this log lacks.";
        var what = waiting.Count == group.Voters.Count
            ? "All voters have corrupt data, and none has all that it may have acknowledged."
            : $"No node can be elected: {Phrase.Nodes(waiting.Select(voter => voter.Node))} may have acknowledged "
            + "entries that are corrupt now, and no majority can vouch for a log that has them.";
        // Only an entry of a later term reaches an open floor, and without a leader there will be none.
        var mayEnd = absent.Count > 0 && group.Quorum.Holds(voter =>
            !waiting.Exists(one => one.Node == voter && one.Repair.Floor!.Value.IsOpen));
        return new RaftFinding(RaftCause.NoCompleteLog,
            $"{what} The nodes keep their files and wait, so nothing is lost by waiting.",
            mayEnd
                ? $"Bring back {Phrase.Nodes(absent)}, which may have those entries. If that is impossible, "
                + otherwise
                : "Waiting will not end this. Put back a copy of a corrupt node's data-dir that has its last write, or "
                + otherwise,
            [.. voters.Select(voter => new RaftEvidence(voter.Node, $"its log ends at {voter.LastEntry}"
                + (voter.Repair.IsRepairingLog ? $"; it {voter.Repair}" : "")))]);

        bool CanWin(RaftStatus candidate) => ReachesFloor(candidate, candidate) && group.Quorum.Holds(id =>
            voters.Exists(voter => voter.Node == id && ReachesFloor(candidate, voter)
                && candidate.LastEntry.IsAtLeastAsUpToDateAs(voter.LastEntry)));
    }

    public static bool ReachesFloor(RaftStatus candidate, RaftStatus voter) =>
        voter.Repair.Floor?.IsReachedBy(candidate.LastEntry) ?? true;
}

namespace AkkaRaft.Tool;

/// <summary>Formats a stopped node's data for the output of <c>recover</c> and <c>restore</c>.</summary>
public static class OfflineText
{
    internal const string HeldActions = "Timers, outbox messages and row expiry in this data are held by default. "
        + "After the start, resume or drop them (docs/restore.md, \"After a restore or recovery\").";

    /// <summary>The stored state.</summary>
    public static string Of(RaftOfflineReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture,
            $"node {report.Node} of group {report.Group} in cluster {report.Cluster}, storage {report.Storage}, "
            + $"{report.Place}");
        text.Append(CultureInfo.InvariantCulture,
            $"term {report.Term}, last entry {report.LastEntry.Index} of term {report.LastEntry.Term}");
        if (report.LastEntryTime is { } time)
            text.Append(CultureInfo.InvariantCulture, $", appended {time.UtcDateTime:yyyy-MM-ddTHH:mm:ss.fffZ}");
        text.AppendLine();
        text.AppendLine(report.SnapshotLast is { } snapshot
            ? string.Create(CultureInfo.InvariantCulture,
                $"snapshot up to entry {snapshot.Index} of term {snapshot.Term}, {report.SnapshotBytes} bytes; the "
                + $"log begins after entry {report.Base.Index}")
            : report is { Corruption: null, MayHaveAcknowledged: null } ? "no snapshot; the log is complete"
            : "no snapshot");
        if (report.Corruption is { } corruption)
            text.AppendLine($"corrupt: {corruption}; these lines describe the intact part");
        if (report.MayHaveAcknowledged is { } floor)
            text.AppendLine($"the node may have acknowledged {floor}, which its log no longer has");
        text.Append(MembersText.Of(report.Configuration));
        if (report.Moved.Count > 0) text.AppendLine().Append(Moves(report, report.Moved));
        return text.ToString();
    }

    /// <summary>Members whose addresses differ from the log's.</summary>
    /// <param name="report">The stored state.</param>
    /// <param name="moved">The moved members with their new addresses.</param>
    public static string Moves(RaftOfflineReport report, IReadOnlyList<RaftMember> moved)
    {
        ArgumentNullException.ThrowIfNull(report);
        ArgumentNullException.ThrowIfNull(moved);
        if (moved.Count == 0) return "all members are where the log has them";
        return "moved, until a leader has written it to the log: " + string.Join(", ", moved.Select(member =>
            $"{member.Id} from {report.Configuration.Find(member.Id)?.Address} to {member.Address}"));
    }

    /// <summary>Describes each node's log and what it lost, after the journal database lost rows.</summary>
    public static string Losses(RaftOfflineGroup group)
    {
        ArgumentNullException.ThrowIfNull(group);
        var text = new StringBuilder();
        foreach (var report in group.GetReports())
        {
            text.Append(CultureInfo.InvariantCulture,
                $"node {report.Node}: term {report.Term}, last entry {report.LastEntry.Index} of term "
                + $"{report.LastEntry.Term}");
            text.AppendLine(report.Lost is { } lost ? $"; it had stored {lost}" : "; nothing is known to be missing");
        }

        var most = group.Most;
        var last = group.GetReports().Max(report => report.Lost?.Last ?? LogIndex.Zero);
        text.AppendLine(CultureInfo.InvariantCulture,
            $"all nodes continue with the log of node {most.Node}, which ends at entry {most.LastEntry.Index}");
        text.Append(last > most.LastEntry.Index
            ? string.Create(CultureInfo.InvariantCulture,
                $"lost: entries {most.LastEntry.Index.Next} to {last}, as far as they were acknowledged, and what no "
                + $"node remembers")
            : "lost: no entry that a node remembers");
        return text.ToString();
    }

    /// <summary>What a recovery would keep and lose, and the next steps.</summary>
    /// <param name="before">The stored state.</param>
    /// <param name="after">The configuration that a recovery would write.</param>
    public static string Plan(RaftOfflineReport before, RaftConfiguration after)
    {
        ArgumentNullException.ThrowIfNull(before);
        ArgumentNullException.ThrowIfNull(after);
        var gone = before.Configuration.Members.Where(member => after.Find(member.Id) is null).ToList();
        var back = after.Learners.ToList();
        var voters = before.Configuration.Members.Count(member => member.Role == RaftMemberRole.Voter
            || member.VotedBefore);
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture,
            $"node {before.Node} becomes the only voter, at entry {after.Index}");
        if (gone.Count > 0)
            text.AppendLine(CultureInfo.InvariantCulture,
                $"permanently removed: {string.Join(", ", gone.Select(member => $"{member.Id}={member.Address}"))}; "
                + $"they are rejected if they return");
        if (back.Count > 0)
            text.AppendLine(CultureInfo.InvariantCulture,
                $"to come back empty (keep a copy of each data-dir), and to vote when they have caught up: "
                + $"{string.Join(", ", back.Select(member => $"{member.Id}={member.Address}"))}");
        text.AppendLine(CultureInfo.InvariantCulture,
            $"kept: all that is in this log up to entry {before.LastEntry.Index} of term {before.LastEntry.Term}, "
            + $"also what was never acknowledged");
        if (before.MayHaveAcknowledged is { } floor)
            text.AppendLine($"lost to corruption: what followed in this log, up to {floor}");
        if (voters > 1)
            text.AppendLine(CultureInfo.InvariantCulture,
                $"lost: acknowledged entries that are not in this log; {voters / 2 + 1} of "
                + $"the {voters} voters were enough to acknowledge them, perhaps without this one");
        else if (before.MayHaveAcknowledged is null) text.AppendLine("lost: nothing; no other node votes");
        return text.Append("of several survivors take the one with the highest term of the last entry, "
            + "then the highest index").ToString();
    }
}

namespace AkkaRaft.Model;

/// <summary>An index of a group, as the tool and the dashboard show it.</summary>
/// <param name="Status">The leader's report, or else that of the node that has applied most.</param>
/// <param name="IsFromLeader">Whether duplicates and unindexed rows are known. Only a leader counts them.</param>
/// <param name="AwaitsLeader">Whether there is a leader, and its build lacks the index.</param>
internal sealed record GroupIndex(RaftIndexStatus Status, bool IsFromLeader, bool AwaitsLeader)
{
    /// <summary>The count at which a leader stops, for all indexes of a table together.</summary>
    public const int MaxCounted = 1000;

    public static readonly IReadOnlyList<string> Columns =
        ["Table", "Index", "Kind", "State", "Entries", "Size", "Duplicates", "Unindexed"];

    string State => AwaitsLeader ? "waits for a leader that declares it" : Status switch
    {
        { IsReady: true, IsHeld: true } => "held",
        { IsReady: true } => "ready",
        _ => $"building, {Status.Percent}%{(Status.IsHeld ? ", held" : "")}",
    };

    /// <summary>Merges the nodes' lists, which differ during a deployment.</summary>
    public static List<GroupIndex> AllOf(RaftDiagnosis report)
    {
        var leader = new GroupEvidence(report.Explanations, report.Silent).Leader?.Status;
        var own = (leader?.Indexes ?? []).Select(index => new GroupIndex(index, true, AwaitsLeader: false));
        var others = report.Explanations.OrderByDescending(answer => answer.Status.AppliedIndex)
            .SelectMany(answer => answer.Status.Indexes)
            .Select(index => new GroupIndex(index, false, AwaitsLeader: leader is not null));
        // The kind counts, because an index that a new build makes unique is not unique under an old leader.
        return [.. own.Concat(others).DistinctBy(index => (index.Status.Table, index.Status.Name, index.Status.Kind))];
    }

    /// <summary>For each index, a text for each of the <see cref="Columns"/>.</summary>
    public static List<string[]> RowsOf(RaftDiagnosis report)
    {
        var all = AllOf(report);
        return all.ConvertAll(index => index.Cells(all));
    }

    string[] Cells(List<GroupIndex> all) =>
    [
        Status.Table, Status.Name, $"{Status.Kind}".ToLowerInvariant(), State, $"{Status.Entries}",
        Phrase.Bytes(Status.Bytes), Status.Kind == RaftIndexKind.Unique ? Count(all, index => index.Duplicates) : "",
        Count(all, index => index.UnindexedRows),
    ];

    string Count(List<GroupIndex> all, Func<RaftIndexStatus, long> count)
    {
        if (!IsFromLeader) return "unknown";
        var ofTable = all.Select(index => index.Status).Where(index => index.Table == Status.Table).Sum(count);
        return $"{count(Status)}{(ofTable >= MaxCounted ? "+" : "")}";
    }
}

namespace AkkaRaft.Model;

/// <summary>A projection's position in one journal, as far as a node has applied the log.</summary>
/// <param name="Name">The projection.</param>
/// <param name="Journal">The group of the journal; empty if the projection has a single source.</param>
internal sealed record RaftProjectionStatus(string Name, string Journal)
{
    /// <summary>The offset of the last event that was handled; 0 before the first.</summary>
    public long Offset { get; init; }

    /// <summary>The age of that event; 0 if it is unknown.</summary>
    public long EventAgeMs { get; init; }

    /// <summary>Whether the node's build has the projection.</summary>
    public bool IsDeclared { get; init; }

    /// <summary>Whether it waits for an operator, because the group was restored or recovered.</summary>
    public bool IsRestored { get; init; }

    /// <summary>Whether it waits for an operator, because it had other journals at its first start.</summary>
    public bool IsNewJournal { get; init; }

    /// <summary>Why it has failed repeatedly at one event; empty if it has not. Only the leader knows.</summary>
    public string Error { get; init; } = "";

    /// <summary>The offset of that event; 0 if the source itself has failed.</summary>
    public long FailedAt { get; init; }

    /// <summary>Merges the nodes' lists, which differ during a deployment. The leader's come first.</summary>
    public static List<RaftProjectionStatus> Among(IReadOnlyList<RaftStatus> nodes)
    {
        var leader = nodes.Where(node => node.Role == RaftRole.Leader).MaxBy(node => node.Term);
        var others = nodes.OrderByDescending(node => node.AppliedIndex).SelectMany(node => node.Projections)
            .Select(one => leader is null ? one : one with { IsDeclared = false });
        return [.. (leader?.Projections ?? []).Concat(others).DistinctBy(one => (one.Name, one.Journal))];
    }

    /// <summary>Its name and journal, for messages.</summary>
    public static string TitleOf(string name, string journal) =>
        journal.Length == 0 ? $"the projection \"{name}\"" : $"the projection \"{name}\" of the journal \"{journal}\"";

    /// <returns>Null if it needs no operator.</returns>
    public RaftHold? ToHold()
    {
        if (!IsDeclared) return null;

        var title = TitleOf(Name, Journal);
        var set = $"akkaraft projection set {Name}{(Journal.Length == 0 ? "" : $" --journal {Journal}")}";
        if (IsRestored)
            return new(RaftHoldKind.Projections, title, "After a restore or recovery, it would run handlers again, "
                + "and repeat their outbox messages.", "If this cluster replaces the original, run akkaraft holds "
                + "release projections.");

        if (IsNewJournal)
            return new(RaftHoldKind.Projections, title, "The projection has begun with other journals, so this one "
                + "may have events that it has handled.",
                $"Give it the offset of the last such event, or 0: {set} OFFSET.");

        return Error.Length == 0 ? null : new(RaftHoldKind.Projections, title, $"It is stopped, and retries. {Error}",
            FailedAt == 0 ? "Fix the cause." : $"Fix the cause, or skip that event with {set} {FailedAt}.");
    }

    /// <summary>One line for the tool.</summary>
    public override string ToString()
    {
        var age = EventAgeMs > 0 ? $", last event {Phrase.Time(TimeSpan.FromMilliseconds(EventAgeMs))} old" : "";
        var state = !IsDeclared ? "waits for a leader that declares it" : ToHold() is null ? "running" : "held";
        return $"{TitleOf(Name, Journal)}: offset {Offset}{age}, {state}";
    }
}

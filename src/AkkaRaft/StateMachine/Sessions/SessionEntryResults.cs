namespace AkkaRaft.StateMachine;

/// <summary>Maps the decisions of the <see cref="SessionTable"/> to results for the client.</summary>
internal static class SessionEntryResults
{
    public static EntryResult Of(EntryId entry, EntryVerdict verdict, SessionResult? result) =>
        verdict != EntryVerdict.Done ? new EntryResult(entry, null, null) { Verdict = verdict }
        : new EntryResult(entry, result!.Value, result.IsForgotten ? Forgotten(result.Index) : result.Error)
            { AppliedAt = result.Index, Failure = result.Failure };

    public static EntryResult OfOpening(OpenSessionEntry entry, bool isOpened) => isOpened
        ? new EntryResult(entry.Id, null, null) { Opened = entry }
        : new EntryResult(entry.Id, null, null) { Verdict = EntryVerdict.TooManySessions };

    public static EntryResult OfKeeping(KeepSessionEntry entry, bool isKnown) =>
        new EntryResult(entry.Id, null, null) { Verdict = isKnown ? EntryVerdict.Done : EntryVerdict.SessionExpired };

    /// <summary>For a session's result, pass no cause: its text may differ between nodes.</summary>
    public static string NotSerializable(EntryId entry, object result, Exception? cause) =>
        TypedResults.WhyAsync(result) is { } why
            ? $"The command of entry {entry} was applied, but {why}. Do not send the command again."
            : $"The command of entry {entry} was applied, but its result, a {result.GetType()}, cannot be serialized"
            + (cause is null ? "." : $": {QuotedError.WithoutOutcome(cause.Message)}")
            + " Do not send the command again. Register the result type with PayloadTypes, or return a type that can "
            + (cause is null ? "be serialized; the nodes' logs say more." : "be serialized.");

    static string Forgotten(LogIndex index) =>
        $"The command was applied at index {index}, but its result is no longer kept: the session's results exceeded "
        + "its byte limit. Do not retry the command. Raise akka.raft.sessions.max-result-bytes on the nodes, or return "
        + "less.";
}

namespace AkkaRaft.Tool;

/// <summary>What is known about an ended operation.</summary>
public enum OutcomeKind
{
    /// <summary>Done, with a result.</summary>
    Ok,

    /// <summary>Definitely not applied.</summary>
    Failed,

    /// <summary>The operation may have been applied, or may still be.</summary>
    Unknown,
}

/// <summary>How an operation ended.</summary>
/// <typeparam name="T">The type of the result.</typeparam>
/// <param name="Kind">What is known.</param>
/// <param name="Result">The state machine's result; only after success.</param>
/// <param name="Index">The log index of the command, or of the state that answered; null if unknown.</param>
/// <param name="Node">The node that answered; null if none did.</param>
/// <param name="Error">The message; null after success.</param>
public sealed record Outcome<T>(OutcomeKind Kind, T? Result, long? Index, string? Node, string? Error)
    where T : class
{
    /// <summary>Done.</summary>
    public static Outcome<T> Ok(RaftResult<T> result) =>
        new(OutcomeKind.Ok, result.Value, result.Index.Value, result.Answerer.Value, null);

    /// <summary>Definitely not applied.</summary>
    public static Outcome<T> Failed(string error) => new(OutcomeKind.Failed, null, null, null, error);

    /// <summary>The operation may have been applied.</summary>
    public static Outcome<T> Unknown(string error) => new(OutcomeKind.Unknown, null, null, null, error);

    /// <summary>Writes the error to stderr; returns the exit code. A query never changes anything.</summary>
    public int SayWhyNot(bool isQuery) => ExitCodes.Report(
        isQuery || Kind == OutcomeKind.Failed ? ExitCodes.NotApplied : ExitCodes.Unknown,
        Error ?? "There is no result.");
}

using AkkaRaft.Client;
using Microsoft.AspNetCore.Http;

namespace AkkaRaft.AspNetCore;

/// <summary>
/// The HTTP response to a Raft failure. The exception's own message contains names and addresses of nodes, so it is
/// only logged. The exception is a handler's refusal, whose message is meant for the caller.
/// </summary>
/// <param name="Status">The status code.</param>
/// <param name="Detail">What is known, and what to do.</param>
/// <param name="RetryAfter">In whole seconds; null if a retry would not help.</param>
internal sealed record FailureAnswer(int Status, string Detail, TimeSpan? RetryAfter = null)
{
    const string Refused = "Request refused";
    const string Unchanged = " Nothing was changed.";

    static readonly TimeSpan ShortestWait = TimeSpan.FromSeconds(1);

    /// <summary>Tells answers with one status apart; null for the status code's own phrase.</summary>
    public string? Title { get; init; }

    /// <summary>What is known about the request as a whole.</summary>
    public RaftOutcome Outcome { get; init; }

    /// <summary>Why a handler has refused the request, as an object.</summary>
    public object? Data { get; init; }

    public bool IsRefusal => Title == Refused;

    // Clients and proxies repeat a request after these statuses by themselves.
    bool InvitesRetry => Status is StatusCodes.Status408RequestTimeout or StatusCodes.Status429TooManyRequests
        or >= StatusCodes.Status500InternalServerError;

    /// <summary>The answer to a request that has sent these commands, and has then failed with this error.</summary>
    /// <param name="error">The failure.</param>
    /// <param name="effects">The commands that are known to be the request's.</param>
    /// <param name="uncounted">Commands that may be the request's too; null if there are none.</param>
    public static FailureAnswer Of(Exception error, CommandEffects effects, ProxiedCommands? uncounted)
    {
        var outcome = error is OutcomeUnknownException { IsQuery: true } or ResultUnavailableException { IsQuery: true }
            ? RaftOutcome.NotApplied
            : ((IRaftFailure)error).Outcome;
        var alone = OfOperation(error) with { Outcome = outcome };
        var others = outcome == RaftOutcome.NotApplied ? effects.Count : effects.Count - 1;
        // The failed command may be an uncounted one, so the count alone does not make a retry safe.
        var hasOthers = others > 0 || (alone.RetryAfter is not null && !effects.AreRepeatable);
        if (!hasOthers && (uncounted is null || outcome == RaftOutcome.Applied)) return alone;

        // A refusal is the application's own answer, and claims nothing about the rest of the request.
        if (alone is { IsRefusal: true, InvitesRetry: false }) return alone with { Outcome = RaftOutcome.Unknown };
        // Most likely the request has no other command, so a caller still learns of its mistake.
        if (!hasOthers && !alone.InvitesRetry)
            return alone with
            {
                Outcome = RaftOutcome.Unknown,
                Detail = alone.Detail.Replace(Unchanged, "", StringComparison.Ordinal),
            };
        var retryAfter = effects.AreRepeatable && uncounted?.AreRepeatable != false ? alone.RetryAfter : null;
        var advice = retryAfter is null ? "Check the state before you retry."
            : "Retry it with the same idempotency key.";
        return new(StatusCodes.Status504GatewayTimeout,
            $"The request failed, and may have been partly applied. {advice}", retryAfter)
            { Outcome = RaftOutcome.Unknown };
    }

    static FailureAnswer OfOperation(Exception error) => error switch
    {
        RequestRefusedException refusal =>
            new(refusal.Status, error.Message) { Title = Refused, Data = refusal.Detail },
        CommandFailedException { DuplicateKey: { } key } duplicate =>
            new(StatusCodes.Status409Conflict, duplicate.ExceptionMessage) { Title = Refused, Data = key },
        CommandRejectedException { KeyError: IdempotencyKeyError.Invalid } => new(StatusCodes.Status400BadRequest,
            $"Send one idempotency key of 1 to 255 characters, or none.{Unchanged}")
            { Title = "Invalid idempotency key" },
        CommandRejectedException { KeyError: IdempotencyKeyError.Reused } => new(
            StatusCodes.Status422UnprocessableEntity,
            $"The first request with this idempotency key was applied. This one differs from it.{Unchanged} "
            + "If it is a retry, a new key would apply it twice. Use a new key only for a different operation.")
            { Title = "Idempotency key reused" },
        OutcomeUnknownException { HasIdempotencyKey: true } => new(StatusCodes.Status504GatewayTimeout,
            "The outcome of the request is unknown. Retry it with the same idempotency key.", ShortestWait),
        CommandRejectedException { IsTooLarge: true } or QueryFailedException { IsTooLarge: true } =>
            new(StatusCodes.Status413PayloadTooLarge, $"The request is too large.{Unchanged} Send less."),
        ChangesUnavailableException => new(StatusCodes.Status410Gone,
            "The changes after this position are not available. Read the state again, and continue from its position."),
        QueryFailedException { AwaitsUpgrade: true } => NotNow(ShortestWait),
        CommandFailedException { Outcome: RaftOutcome.Unknown } => new(StatusCodes.Status500InternalServerError,
            "The request failed, and may have been partly applied. Check the state before you retry."),
        CommandRejectedException or CommandFailedException or QueryFailedException or AccessDeniedException =>
            new(StatusCodes.Status500InternalServerError, "The service cannot do this. Nothing was changed."),
        OverloadedException { RetryAfter: { } wait } => NotNow(wait),
        IRaftFailure { Outcome: RaftOutcome.NotApplied } or OutcomeUnknownException { IsQuery: true } =>
            NotNow(ShortestWait),
        ResultUnavailableException { IsQuery: true } => new(StatusCodes.Status500InternalServerError,
            "The answer cannot be read, or does not fit into one message. Nothing was changed."),
        IRaftFailure { Outcome: RaftOutcome.Applied } => new(StatusCodes.Status500InternalServerError,
            "The request was applied, but its result is lost. Do not retry."),
        _ => new(StatusCodes.Status504GatewayTimeout,
            "The outcome of the request is unknown. Retry only if it is idempotent."),
    };

    static FailureAnswer NotNow(TimeSpan wait) => new(StatusCodes.Status503ServiceUnavailable,
        "The service is temporarily unavailable. Nothing was changed. Retry the request.",
        TimeSpan.FromSeconds(Math.Max(ShortestWait.TotalSeconds, Math.Ceiling(wait.TotalSeconds))));
}

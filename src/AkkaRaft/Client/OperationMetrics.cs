using System.Diagnostics;
using AkkaRaft.Metrics;

namespace AkkaRaft.Client;

/// <summary>Records the metrics and spans of a client's commands and queries, if a listener is enabled.</summary>
internal sealed class OperationMetrics(RaftClientSettings settings, OpenOperations clock)
{
    /// <summary>The error to pass to <see cref="Ended"/> for a canceled operation.</summary>
    public static readonly Exception Canceled = new OperationCanceledException();

    // The start times of operations without a timeout. For others, the deadline implies it.
    readonly Dictionary<Operation, TimeSpan> _endless = [];

    static bool IsEnabled => RaftMeter.Events.Operations.Enabled;

    /// <summary>Starts the span. Call it on the caller's thread, which has the parent span.</summary>
    public static Activity? Trace(RaftClientSettings settings, bool isCommand, object body)
    {
        if (RaftMeter.For(settings.ClusterId) is null) return null;
        if (RaftSpans.Begin(isCommand ? "akkaraft.command" : "akkaraft.query", ActivityKind.Client) is not { } span)
            return null;
        span.SetTag("akkaraft.cluster", settings.ClusterId.Value);
        span.SetTag("akkaraft.group", settings.GroupId.Value);
        span.SetTag("akkaraft.type", ((body as IdempotentCommand)?.Command ?? body).GetType().Name);
        return span;
    }

    public void Began(Operation operation)
    {
        if (operation.Deadline == TimeSpan.MaxValue && IsEnabled) _endless[operation] = clock.Now;
    }

    /// <summary>Records an operation's duration and outcome. The error is null for an answer.</summary>
    public void Ended(Operation operation, Exception? error)
    {
        EndTrace((operation as CommandOrQuery)?.Span, error);
        TimeSpan? began = operation.Deadline != TimeSpan.MaxValue ? operation.Deadline - operation.Timeout
            : _endless.Remove(operation, out var since) ? since : null;
        if (IsEnabled && began is { } then && operation is CommandOrQuery call)
            Record(settings, call.IsCommand, error, clock.Now - then);
    }

    /// <summary>Records an operation that was refused because the client is closed or at its limits.</summary>
    public static void Refused(RaftClientSettings settings, bool isCommand, Activity? span, Exception error)
    {
        EndTrace(span, error);
        if (IsEnabled) Record(settings, isCommand, error, TimeSpan.Zero);
    }

    static void EndTrace(Activity? span, Exception? error)
    {
        if (span is null) return;
        span.SetTag("akkaraft.outcome", OutcomeOf(error));
        if (error is not null && !IsRefusal(error)) span.SetStatus(ActivityStatusCode.Error, error.Message);
        RaftSpans.End(span);
    }

    static void Record(RaftClientSettings settings, bool isCommand, Exception? error, TimeSpan took) =>
        RaftMeter.For(settings.ClusterId)?.Operations.Record(took.TotalSeconds,
        [
            new("akkaraft.cluster", settings.ClusterId.Value),
            new("akkaraft.group", settings.GroupId.Value),
            new("akkaraft.operation", isCommand ? "command" : "query"),
            new("akkaraft.outcome", OutcomeOf(error)),
        ]);

    static bool IsRefusal(Exception error) =>
        error is RequestRefusedException or CommandFailedException { DuplicateKey: not null };

    static string OutcomeOf(Exception? error) => error switch
    {
        null => "ok",
        OperationCanceledException => "canceled",
        _ when IsRefusal(error) => "refused",
        IRaftFailure { Outcome: RaftOutcome.NotApplied } => "not_applied",
        IRaftFailure { Outcome: RaftOutcome.Applied } => "applied",
        _ => "unknown",
    };
}

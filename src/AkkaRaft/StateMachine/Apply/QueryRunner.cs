using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Answers queries from the current state, or on any thread from a frozen view.</summary>
internal sealed class QueryRunner(MachineDefinition machine, ApplyScope scope, ReplicatedState live, StartMachine start)
{
    readonly IPayloadCodec _codec = start.Codec;
    readonly int _maxBytes = start.MaxAnswerBytes;

    ReplicatedState State => scope.View?.State ?? live;

    public QueryAnswered Answer(RunQuery request)
    {
        start.Observer?.Reads(request.Query is Inspection ? "the tool" : "a query");
        if (machine.TransactionsSince is null || request.Query is Inspection) return RunWithServices(request);
        var run = new HandlerRun { Claim = request.Claim };
        QueryAnswered answer;
        using (new WatchedRun(start, run)) answer = RunWithServices(request);
        return UnlessFailed(request, run, answer);
    }

    public FrozenView Freeze()
    {
        var view = new FrozenView(machine.Tables!, live);
        start.Observer?.Reads("a long query", view);
        return view;
    }

    /// <summary>Answers from a view, and closes it.</summary>
    public QueryAnswered Answer(RunQuery request, FrozenView view)
    {
        try
        {
            QueryAnswered answer;
            using (view.Run.Enter()) answer = RunWithServices(request);
            return UnlessFailed(request, view.Run, answer);
        }
        finally
        {
            view.Close();
        }
    }

    QueryAnswered UnlessFailed(RunQuery request, HandlerRun run, QueryAnswered answer) =>
        run.Failure is { } failure ? Threw(request, failure) : answer;

    QueryAnswered RunWithServices(RunQuery request)
    {
        try
        {
            return request.IsWatched ? RunAndRecord(request) : Run(request);
        }
        finally
        {
            machine.Services.EndRun();
        }
    }

    // The run includes the answer's serialization, in which a lazy sequence reads its rows.
    QueryAnswered RunAndRecord(RunQuery request)
    {
        // Nothing tells which fields a handler reads.
        if (machine.StateAt(State.Version) is not TableStore) return Run(request) with { Reads = ReadSet.Everything };

        var (recorder, view) = (new ReadRecorder(), scope.View);
        if (view is null) scope.Reads = recorder;
        else view.Reads = recorder;

        try
        {
            return Run(request) with { Reads = recorder.ToReadSet() };
        }
        finally
        {
            if (view is null) scope.Reads = null;
        }
    }

    [SuppressMessage("Design", "CA1031",
        Justification = "A query changes nothing, so an exception fails only that query.")]
    QueryAnswered Run(RunQuery request)
    {
        var query = request.Query;
        object? answer;
        try
        {
            if (query is Inspection raw)
                return new(request.ReadId, State.Applied, raw.AnswerFrom(machine.Tables, _codec, State), null);
            if (machine.Tables?.WhyInStandby is { } standby)
                return Failed(request, $"The query was not answered, because {standby}.") with { IsInStandby = true };
            if (machine.Queries.Find(query, State.Version) is not { } handler)
                return Failed(request, WhyNoHandler(query.GetType()));

            // A long query runs on another thread, and on an earlier state.
            if (State.IsTransactional && scope.View is null) start.Observer?.HandlerFound(isCommand: false);
            answer = handler(query);
        }
        catch (Exception cause) when (cause is not RaftInvariantException)
        {
            return Refused(request, cause) ?? Threw(request, cause);
        }

        if (TypedResults.WhyAsync(answer) is { } why)
            return Failed(request, $"The query {TypeNames.Of(query.GetType())} failed: {why}. Nothing was changed.");
        if (answer is null) return new QueryAnswered(request.ReadId, State.Applied, null, null);

        try
        {
            if (request.MayShare && _codec.MayShare(answer, _maxBytes))
                return new QueryAnswered(request.ReadId, State.Applied, null, null) { Shared = answer };
            using var limit = PayloadLimit.ForMessage(_maxBytes);
            using var rules = ValueRules.OfThisProcess.ForReading.Use();
            var encoded = _codec.EncodeAnswer(answer, State.Format);
            // An oversized answer is dropped here, because the node gets the answers of a whole batch at once.
            if (encoded.Size > _maxBytes) encoded = EncodedResult.Of(_codec, encoded, _maxBytes);
            return encoded.Size > _maxBytes
                ? TooLarge(request, $"has {encoded.Size} bytes")
                : new QueryAnswered(request.ReadId, State.Applied, encoded, null);
        }
        catch (PayloadUnwritableException cause) when (PayloadLimit.HasCaused(cause))
        {
            return TooLarge(request, "is too large, or has a sequence that never ends");
        }
        catch (Exception cause)
        {
            return Refused(request, cause) ?? Failed(request,
                $"The query {TypeNames.Of(query.GetType())} was answered with a {answer.GetType()} that cannot be "
                + $"serialized: {QuotedError.WithoutOutcome(cause.Message)} Nothing was changed. Register the type "
                + "with PayloadTypes, or answer with a type that can be serialized.", cause);
        }
    }

    QueryAnswered? Refused(RunQuery request, Exception cause) =>
        machine.Refusals.Translate(cause, _codec, State.Format) switch
        {
            null => null,
            RequestRefusedException refusal =>
                Failed(request, CommandFailure.Of(FailureEffect.RolledBack, refusal).Message)
                    with { IsRefusal = true, RefusalData = refusal.Encoded },
            var error => Threw(request, error),
        };

    QueryAnswered Threw(RunQuery request, Exception cause) => Failed(request,
        $"The query {TypeNames.Of(request.Query.GetType())} failed: {cause.GetType().Name}: "
        + $"{UserErrors.MessageOf(cause)} Nothing was changed.", cause);

    string WhyNoHandler(Type query) => machine.Queries.Since.TryGetValue(query, out var since)
        ? $"The query {query} needs version {since} of the state machine, and the group runs {State.Version}. Nothing "
            + "was changed. Retry after the migration; the leader's status says what it waits for."
        : $"The query {query} has no handler in {machine.Type}. Nothing was changed. Register one with "
            + $"Query<{query.Name}>.";

    QueryAnswered TooLarge(RunQuery request, string what) => new(request.ReadId, State.Applied, null,
        $"The result {what}; the limit is {_maxBytes} bytes. Make the result smaller, or raise "
        + "akka.raft.max-payload-size, up to 16MiB.")
        { IsTooLarge = true };

    QueryAnswered Failed(RunQuery request, string error, Exception? cause = null)
    {
        // A lazy sequence reads its rows while it is serialized, and the serializer wraps the exception.
        while (cause is not (null or IncompatibleStateException)) cause = cause.InnerException;
        return new(request.ReadId, State.Applied, null, error)
            { Gap = State.IsTransactional && cause is not null ? BuildGap.Of(cause) : null };
    }
}

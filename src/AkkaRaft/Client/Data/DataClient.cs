using System.Runtime.ExceptionServices;
using AkkaRaft.Serialization;

namespace AkkaRaft.Client;

/// <summary>The commands and queries of a <see cref="RaftClient"/>: serializes them, and their results.</summary>
internal sealed class DataClient(RequestChannel channel, IPayloadCodec codec)
{
    readonly RequestEncoder _encoder = new(codec, channel.Settings);

    // The type that was registered last. Most calls use the same one as the previous call.
    Type? _lastRead;

    RaftClientSettings Settings => channel.Settings;

    public Task<T> Propose<T>(object command, TimeSpan? timeout, CancellationToken cancellation) =>
        Refusal<T>(isCommand: true, command, timeout, cancellation) ?? Run<T>(command, timeout, cancellation);

    public Task<RaftResult<T>> ProposeDetailed<T>(object command, TimeSpan? timeout, CancellationToken cancellation) =>
        Refusal<RaftResult<T>>(isCommand: true, command, timeout, cancellation)
        ?? RunDetailed<T>(command, timeout, cancellation);

    public Task Propose(object command, TimeSpan? timeout, CancellationToken cancellation) =>
        Refusal<object>(isCommand: true, command, timeout, cancellation) ?? Run(command, timeout, cancellation);

    public Task<T> Query<T>(object query, ReadOptions options, TimeSpan? timeout, CancellationToken cancellation) =>
        Refusal<T>(isCommand: false, query, timeout, cancellation) ?? Ask<T>(query, options, timeout, cancellation);

    public Task<RaftResult<T>> QueryDetailed<T>(object query, ReadOptions options, TimeSpan? timeout,
        CancellationToken cancellation) => Refusal<RaftResult<T>>(isCommand: false, query, timeout, cancellation)
        ?? AskDetailed<T>(query, options, timeout, cancellation);

    /// <summary>Proposes or asks for a <see cref="GroupProxy"/>, which knows the result's type only now.</summary>
    public Task<RaftResult<object?>> Send(object request, MessageKind kind)
    {
        try
        {
            AdmitResult(kind.Result ?? typeof(object));
        }
        catch (ArgumentException)
        {
            // A result that needs this type is reported as unreadable, as for any other caller.
        }

        return kind.IsQuery ? QueryDetailed<object?>(request, ReadOptions.Default, null, CancellationToken.None)
            : ProposeDetailed<object?>(request, null, CancellationToken.None);
    }

    public RequestBody EncodeQuery(object query) => _encoder.Encode(isCommand: false, query);

    /// <summary>Runs a watched query once, and leaves its answer serialized.</summary>
    public async Task<StateAnswer> AskWatched(RequestBody query, WatchCall call, TimeSpan timeout,
        CancellationToken cancellation)
    {
        var operation = new CommandOrQuery(false, query, channel.LimitOf(timeout))
            { Options = QueryOptions.Watched, MayBeDirect = query.Large is null, Watch = call };
        var answer = await channel.Submit(operation, cancellation).NoContext();
        return answer.Large is null ? answer : await Fetch(answer, patience: null, cancellation).NoContext();
    }

    public static RaftResult<T> Typed<T>(object? value, StateAnswer answer) => value switch
    {
        T result => new RaftResult<T>(result, answer.Index, answer.Answerer),
        null when default(T) is null => new RaftResult<T>(default!, answer.Index, answer.Answerer),
        _ => throw ClientErrors.WrongType(answer, typeof(T), value?.GetType()),
    };

    // Under overload most calls are refused. Serializing each and throwing would take the CPU that the others need.
    Task<T>? Refusal<T>(bool isCommand, object? body, TimeSpan? timeout, CancellationToken cancellation)
    {
        if (body is null || cancellation.IsCancellationRequested) return null;
        var full = isCommand && channel.Open.Overload.Refuses(timeout ?? Settings.RequestTimeout)
            ? ClientErrors.Backlogged()
            : channel.Open.WhyFull();
        if (full is null) return null;
        OperationMetrics.Refused(Settings, isCommand, OperationMetrics.Trace(Settings, isCommand, body), full);
        return Task.FromException<T>(full);
    }

    async Task<T> Run<T>(object command, TimeSpan? timeout, CancellationToken cancellation) =>
        (await Read<T>(await SubmitCommand(command, timeout, cancellation).NoContext(), cancellation).NoContext())
            .Value;

    async Task<RaftResult<T>> RunDetailed<T>(object command, TimeSpan? timeout, CancellationToken cancellation) =>
        await Read<T>(await SubmitCommand(command, timeout, cancellation).NoContext(), cancellation).NoContext();

    async Task Run(object command, TimeSpan? timeout, CancellationToken cancellation)
    {
        try
        {
            (await SubmitCommand(command, timeout, cancellation).NoContext()).Large?.Release(channel);
        }
        catch (ResultUnavailableException)
        {
            // The command was applied, and the caller does not want its result.
        }
    }

    async Task<T> Ask<T>(object query, ReadOptions options, TimeSpan? timeout, CancellationToken cancellation)
    {
        var answer = await SubmitQuery(query, options, timeout, cancellation).NoContext();
        if (answer.Large is not null) answer = await FetchOrAskAgain(answer, query, options, cancellation).NoContext();
        return Decode<T>(answer).Value;
    }

    async Task<RaftResult<T>> AskDetailed<T>(object query, ReadOptions options, TimeSpan? timeout,
        CancellationToken cancellation)
    {
        var answer = await SubmitQuery(query, options, timeout, cancellation).NoContext();
        if (answer.Large is not null) answer = await FetchOrAskAgain(answer, query, options, cancellation).NoContext();
        return Decode<T>(answer);
    }

    // A query survives the loss of its node, and the size of its answer should not change that. So the first node gets
    // at most half of the remaining time for a piece, which leaves the other half for a second attempt.
    async Task<StateAnswer> FetchOrAskAgain(StateAnswer answer, object query, ReadOptions options,
        CancellationToken cancellation)
    {
        var deadline = answer.Large!.Deadline;
        try
        {
            var patience = (channel.StepDeadline(deadline) - channel.Now) / 2;
            return await Fetch(answer, patience, cancellation).NoContext();
        }
        catch (OutcomeUnknownException lost) when (channel.Now < deadline)
        {
            try
            {
                // The same bytes, because the caller may have changed its query by now.
                answer = await SubmitQuery(query, options, channel.Left(deadline), cancellation, answer.Large.Request)
                    .NoContext();
            }
            catch (ClientClosedException)
            {
                // That error is for calls that begin too late. It says that nothing was sent, and is no RaftException.
                ExceptionDispatchInfo.Throw(lost);
            }

            return answer.Large is null ? answer : await Fetch(answer, patience: null, cancellation).NoContext();
        }
    }

    async Task<StateAnswer> Fetch(StateAnswer answer, TimeSpan? patience, CancellationToken cancellation) =>
        answer with { Value = await answer.Large!.Fetch(answer, channel, patience, cancellation).NoContext() };

    Task<StateAnswer> SubmitCommand(object command, TimeSpan? timeout, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(command);
        cancellation.ThrowIfCancellationRequested();
        var payload = _encoder.Encode(isCommand: true, command);
        var operation = new CommandOrQuery(true, payload, channel.LimitOf(timeout))
            { Span = OperationMetrics.Trace(Settings, isCommand: true, command) };
        return CommandEffects.Current.Value is { } effects
            ? effects.Submit(channel, operation, cancellation)
            : channel.Submit(operation, cancellation);
    }

    Task<StateAnswer> SubmitQuery(object query, ReadOptions options, TimeSpan? timeout, CancellationToken cancellation,
        RequestBody? encoded = null)
    {
        ArgumentNullException.ThrowIfNull(query);
        ArgumentNullException.ThrowIfNull(options);
        var isDefault = ReferenceEquals(options, ReadOptions.Default);
        if (!isDefault) options.Check();
        cancellation.ThrowIfCancellationRequested();
        var payload = encoded ?? _encoder.Encode(isCommand: false, query);
        var limit = channel.LimitOf(timeout);
        return channel.Submit(new CommandOrQuery(false, payload, limit)
        {
            Options = isDefault ? QueryOptions.AtLeader : options.ToQueryOptions(limit.Timeout),
            From = options.FromOrDefault,
            MayBeDirect = options.From is null && payload.Large is null,
            Span = OperationMetrics.Trace(Settings, isCommand: false, query),
        }, cancellation);
    }

    // A caller may ask for any base type of the result, including one that cannot be registered.
    void AdmitResult(Type type)
    {
        try
        {
            if (type == typeof(object) || type == _lastRead) return;
            codec.Admit([type]);
            _lastRead = type;
        }
        catch (ArgumentException) when (type.IsAbstract)
        {
            _lastRead = type;
        }
    }

    ValueTask<RaftResult<T>> Read<T>(StateAnswer answer, CancellationToken cancellation) =>
        answer.Large is null ? new(Decode<T>(answer)) : ReadLarge<T>(answer, cancellation);

    async ValueTask<RaftResult<T>> ReadLarge<T>(StateAnswer answer, CancellationToken cancellation) =>
        Decode<T>(await Fetch(answer, patience: null, cancellation).NoContext());

    public RaftResult<T> Decode<T>(StateAnswer answer)
    {
        var value = answer.Shared;
        if (answer.Value is { } payload)
        {
            try
            {
                AdmitResult(typeof(T));
                value = codec.Decode(payload);
            }
            catch (Exception cause)
            {
                throw ClientErrors.Unreadable(answer, typeof(T), cause);
            }
        }

        return Typed<T>(value, answer);
    }
}

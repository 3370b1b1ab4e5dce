using System.Diagnostics.CodeAnalysis;
using System.Threading.Channels;
using Akka.Actor;

namespace AkkaRaft.Client;

/// <summary>One enumeration of a watch.</summary>
internal sealed class WatchReader
{
    /// <summary>Holds only the latest answer, so a slow reader skips states.</summary>
    public Channel<StateAnswer> Answers { get; } = Channel.CreateBounded<StateAnswer>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
}

/// <summary>Asks one query again whenever its answer may be outdated, for all readers of that query.</summary>
/// <remarks>
/// The calls are linearizable and follow each other, so no answer is older than the one before it. A new reader gets
/// only answers of calls that began after it joined, so its first answer is as current as that of a query.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "The token has no timer, and a call may still use it.")]
internal sealed class WatchLoop(WatchClient client, Type query, RequestBody body, TimeSpan timeout)
{
    /// <summary>With the pause after each call, a popular watch delays its readers, and not the writers.</summary>
    static readonly TimeSpan ShortestPause = TimeSpan.FromMilliseconds(20);

    const int PausePerCall = 3;

    /// <summary>For a node that keeps no read set, such as one of release 0.6.</summary>
    static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(200);

    readonly RequestChannel _channel = client.Channel;
    readonly CancellationTokenSource _stopped = new();
    readonly Lock _lock = new();

    // A reader has joined, then waits for its first answer, and then for changes.
    readonly HashSet<WatchReader> _joined = [];
    readonly HashSet<WatchReader> _unanswered = [];
    readonly HashSet<WatchReader> _answered = [];

    // Ends the loop's present wait.
    TaskCompletionSource? _wake;
    Payload? _latest;
    TimeSpan _lastCallTook;

    public void Join(WatchReader reader)
    {
        lock (_lock)
        {
            _joined.Add(reader);
            _wake?.TrySetResult();
        }
    }

    /// <returns>Whether it was the last reader, and the loop ends.</returns>
    public bool Leave(WatchReader reader)
    {
        lock (_lock)
        {
            _ = _answered.Remove(reader) || _unanswered.Remove(reader) || _joined.Remove(reader);
            if (_joined.Count + _unanswered.Count + _answered.Count > 0) return false;
        }

        _stopped.Cancel();
        lock (_lock) _wake?.TrySetResult();
        return true;
    }

    [SuppressMessage("Design", "CA1031", Justification = "The readers get the error.")]
    public async Task Run()
    {
        var (failingSince, hasFailed) = (default(TimeSpan?), false);
        while (TryBeginCall())
        {
            var (call, began) = (new WatchCall(), _channel.Now);
            try
            {
                Publish(await client.Ask(body, call, timeout, _stopped.Token).NoContext());
                (failingSince, hasFailed) = (null, false);
                await WaitForChange(call, _channel.Now - began).NoContext();
            }
            catch (RaftException passing) when (IsTransient(passing))
            {
                client.OnRetry(query, _channel.Now - (failingSince ??= began), passing);
                var wait = (passing as OverloadedException)?.RetryAfter ?? TimeSpan.Zero;
                await Wait(client.About(RetryInterval + wait)).NoContext();
            }
            catch (QueryFailedException) when (!hasFailed)
            {
                // The node may have stopped the run only because a failover had used up most of its timeout.
                hasFailed = true;
                await Wait(client.About(RetryInterval)).NoContext();
            }
            catch (Exception error)
            {
                Fail(error);
                await Wait(Timeout.InfiniteTimeSpan).NoContext();
            }
            finally
            {
                if (call.KeptAs is not null) _channel.Actor.Tell(new ReleaseWatch(call), ActorRefs.NoSender);
            }
        }
    }

    bool IsTransient(RaftException error) => error switch
    {
        // During a deployment, the leader's build may lack a query that this process has.
        QueryFailedException failed => failed.AwaitsUpgrade || _channel.Replica is { HasLeadersBuild: false },
        NotLeaderException other => !other.IsOtherCluster,
        _ => error is OverloadedException or OutcomeUnknownException or TooStaleException or NodeUnreachableException,
    };

    bool TryBeginCall()
    {
        lock (_lock)
        {
            _unanswered.UnionWith(_joined);
            _joined.Clear();
            return !_stopped.IsCancellationRequested;
        }
    }

    void Publish(StateAnswer answer)
    {
        lock (_lock)
        {
            if (!Equals(_latest, answer.Value))
            {
                foreach (var reader in _answered) reader.Answers.Writer.TryWrite(answer);
            }

            foreach (var reader in _unanswered) reader.Answers.Writer.TryWrite(answer);

            _latest = answer.Value;
            _answered.UnionWith(_unanswered);
            _unanswered.Clear();
        }
    }

    // Those that have joined meanwhile get a call of their own.
    void Fail(Exception error)
    {
        lock (_lock)
        {
            foreach (var reader in _answered.Concat(_unanswered)) reader.Answers.Writer.TryComplete(error);
        }
    }

    async Task WaitForChange(WatchCall call, TimeSpan took)
    {
        // The shorter of two calls counts, because one that has waited for a failover says nothing about the query.
        var usual = took < _lastCallTook ? took : _lastCallTook;
        var resumeAt = _channel.Now + (PausePerCall * usual > ShortestPause ? PausePerCall * usual : ShortestPause);
        _lastCallTook = took;

        await Wait(client.About(call.KeptAs is null ? PollInterval : client.Renewal), call.Due).NoContext();
        if (resumeAt - _channel.Now is var pause && pause > TimeSpan.Zero) await Wait(pause).NoContext();
    }

    /// <summary>Ends early when a reader joins, when the last one leaves, or when the signal is completed.</summary>
    async Task Wait(TimeSpan longest, TaskCompletionSource? signal = null)
    {
        signal ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        lock (_lock)
        {
            if (_joined.Count > 0 || _stopped.IsCancellationRequested) return;

            _wake = signal;
        }

        using var timer = _channel.Time.CreateTimer(static due => ((TaskCompletionSource)due!).TrySetResult(), signal,
            longest, Timeout.InfiniteTimeSpan);
        await signal.Task.NoContext();
    }
}

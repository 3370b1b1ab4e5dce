using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Akka.Event;

namespace AkkaRaft.Client;

/// <summary>The watches of a <see cref="RaftClient"/>. Equal queries share one <see cref="WatchLoop"/>.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle.")]
internal sealed class WatchClient(RequestChannel channel, DataClient data)
{
    static readonly TimeSpan LongOutage = TimeSpan.FromSeconds(30);

    readonly Dictionary<(Payload Query, TimeSpan Timeout), WatchLoop> _loops = [];
    readonly RaftSetup _setup = RaftSetup.Of(channel.System);

    // After a failover all watches ask at once. They must leave room for the application's commands.
    readonly SemaphoreSlim _calls = new(Math.Max(1, channel.Settings.MaxPendingRequests / 16));

    public RequestChannel Channel => channel;

    /// <summary>The simulation makes it infinite, to show that no answer depends on it.</summary>
    public TimeSpan Renewal { get; set; } = WatchProtocol.Renewal;

    /// <summary>Serializes the query at once, because the caller may change it before the enumeration.</summary>
    public IAsyncEnumerable<T> Watch<T>(object query, TimeSpan? timeout, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(query);
        var answers = Answers(query, data.EncodeQuery(query), channel.LimitOf(timeout).Timeout, cancellation);
        return Decoded<T>(answers, CancellationToken.None);
    }

    /// <summary>The different answers that one reader has time for, with their indexes.</summary>
    public async IAsyncEnumerable<StateAnswer> Answers(object query, RequestBody body, TimeSpan timeout,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        var reader = new WatchReader();
        var loop = Join(reader, query, body, timeout);
        try
        {
            StateAnswer? previous = null;
            while (await reader.Answers.Reader.WaitToReadAsync(cancellation).NoContext())
            {
                if (!reader.Answers.Reader.TryRead(out var answer)) continue;

                // A slow reader may have skipped a change and its reversal.
                if (previous is { } known && Equals(known.Value, answer.Value)) continue;

                previous = answer;
                yield return answer;
            }
        }
        finally
        {
            lock (_loops)
            {
                if (loop.Leave(reader)) _loops.Remove((body.Whole, timeout));
            }
        }
    }

    /// <summary>Runs a query once.</summary>
    public async Task<StateAnswer> Ask(RequestBody body, WatchCall call, TimeSpan timeout, CancellationToken stopped)
    {
        // Without the token, with which the wait would continue on the thread pool, and so escape a simulation.
        await _calls.WaitAsync(CancellationToken.None).NoContext();
        try
        {
            stopped.ThrowIfCancellationRequested();
            return await data.AskWatched(body, call, timeout, stopped).NoContext();
        }
        finally
        {
            _calls.Release();
        }
    }

    /// <summary>A random time from three quarters to five quarters of this one.</summary>
    public TimeSpan About(TimeSpan time) =>
        time == Timeout.InfiniteTimeSpan ? time : time * (0.75 + (_setup.Entropy() % 1024 / 2048.0));

    /// <summary>One warning covers all watches of this client, of which there may be thousands.</summary>
    public void OnRetry(Type query, TimeSpan outage, Exception cause)
    {
        if (outage >= LongOutage && channel.MayWarn(LongOutage))
            channel.Log.Warning("A watch of {0} in group \"{1}\" has had no answer for {2}, and keeps retrying. {3}",
                query, channel.Settings.GroupId, Phrase.Time(outage), cause.Message);
    }

    async IAsyncEnumerable<T> Decoded<T>(IAsyncEnumerable<StateAnswer> answers,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var answer in answers.NoContext().WithCancellation(cancellation))
            yield return data.Decode<T>(answer).Value;
    }

    WatchLoop Join(WatchReader reader, object query, RequestBody body, TimeSpan timeout)
    {
        lock (_loops)
        {
            if (_loops.TryGetValue((body.Whole, timeout), out var running))
            {
                running.Join(reader);
                return running;
            }

            var loop = _loops[(body.Whole, timeout)] = new WatchLoop(this, query.GetType(), body, timeout);
            loop.Join(reader);

            // The loop outlives its first reader, so it must not belong to that reader's request or actor.
            using (ExecutionContext.SuppressFlow())
            {
                _ = Task.Factory.StartNew(loop.Run, CancellationToken.None, TaskCreationOptions.DenyChildAttach,
                    _setup.IsSimulated ? TaskScheduler.Current : TaskScheduler.Default);
            }

            return loop;
        }
    }
}

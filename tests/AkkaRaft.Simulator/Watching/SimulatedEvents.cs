using AkkaRaft.StateMachine;
using AkkaRaft.TestKit.Cluster;

namespace AkkaRaft.Simulator.Watching;

/// <summary>An envelope of a journal. Several may share an offset.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="Command">Its command; null if the projection ignores it.</param>
internal sealed record Envelope(long Offset, object? Command);

/// <summary>A journal, and the live query with which a leader reads it, on virtual time.</summary>
internal sealed class SimulatedEvents(string projection, string journal)
{
    readonly List<Envelope> _envelopes = [];
    TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public ProjectionKey Key { get; } = new(projection, journal);

    public long LastOffset => _envelopes is [.., var last] ? last.Offset : 0;

    /// <summary>Is asked before each envelope whether the query fails there.</summary>
    public Func<bool> Fails { get; set; } = () => false;

    /// <summary>How long it takes to fail, like a database that does not answer.</summary>
    public TimeSpan FailsAfter { get; set; }

    public void Add(long offset, object? command)
    {
        _envelopes.Add(new Envelope(offset, command));
        var added = _added;
        _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
        added.SetResult();
    }

    /// <summary>Deletes the events with an offset.</summary>
    public void Delete(long offset) => _envelopes.RemoveAll(envelope => envelope.Offset == offset);

    public ProjectionSource SourceIn(SimulatedNode node) => new(Key, run =>
    {
        var host = node.Host!;
        host.Kernel.Ready(host, host.NextTaskKey(), () => host.Tasks.Run(() => _ = Feed(run, host.Time)));
    });

    async Task Feed(ProjectionRun run, TimeProvider time)
    {
        for (var next = 0; !run.Cancellation.IsCancellationRequested; await _added.Task)
        {
            for (; next < _envelopes.Count; next++)
            {
                var (offset, command) = _envelopes[next];
                if (offset <= run.After) continue;

                if (Fails())
                {
                    await Task.Delay(FailsAfter, time);
                    run.End(new IOException("The journal is unreachable."));
                    return;
                }

                if (!await run.Add(offset, time.GetUtcNow().UtcTicks, () => command)) return;
            }
        }
    }
}

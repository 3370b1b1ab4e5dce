using System.Collections.Concurrent;

namespace AkkaRaft.Process.Tests.Chaos;

/// <summary>Runs each node as <see cref="NodeWithClients"/>, with one session for each of its processes.</summary>
internal sealed class LocalClients
{
    readonly ConcurrentQueue<DriveSession> _sessions = new();
    readonly ConcurrentDictionary<string, DriveSession> _newest = new();
    readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Call it before the nodes start. <paramref name="started"/> gets each new session.</summary>
    public LocalClients(HashmapCluster cluster, Action<DriveSession> started)
    {
        foreach (var node in cluster.Nodes)
        {
            node.Program = NodeWithClients.Program;
            node.Launch = (program, log) =>
            {
                var session = _newest[node.Id] = DriveSession.InNode(program, log, Bursts.Clients);
                _sessions.Enqueue(session);
                _ = Watch(node.Id, session.Process);
                started(session);
                return session.Process;
            };
        }
    }

    public IReadOnlyList<DriveSession> Sessions => [.. _sessions];

    /// <summary>Fails when a node's process ends that was neither killed nor asked to stop.</summary>
    public Task StoppedByItself => _stopped.Task;

    public DriveSession Of(string node) => _newest[node];

    async Task Watch(string node, ChildProcess process)
    {
        var exitCode = await process.Exited;
        if (process.WasStopped) return;
        _stopped.TrySetException(new ShouldAssertException(
            $"Node {node} stopped by itself with exit code {exitCode}: {string.Join(" | ", process.Errors.Last(5))}"));
    }
}

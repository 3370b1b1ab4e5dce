using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;

namespace AkkaRaft.Tool;

/// <summary>Runs one node until a signal or a failure.</summary>
/// <param name="node">Its id.</param>
/// <param name="listen">Where it listens.</param>
/// <param name="file">The file of <c>--config</c>; null for none.</param>
/// <param name="log">The log level.</param>
public sealed class NodeHost(NodeId node, HostPort listen, FileInfo? file, LogLevel log)
{
    /// <summary>If the start takes longer, as when it waits for storage, the buffered log is printed.</summary>
    static readonly TimeSpan QuietStart = TimeSpan.FromSeconds(3);

    // The process exits within 5 s, even if the disk hangs.
    static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(4);

    /// <summary>Runs the node; returns 0 after a signal, <see cref="ExitCodes.Failure"/> after an error.</summary>
    /// <param name="systemName">The name of the ActorSystem.</param>
    /// <param name="config">Reads its configuration.</param>
    /// <param name="startNode">Starts the node in it.</param>
    /// <param name="started">Starts whatever else runs in the node's process.</param>
    public async Task<int> Run(string systemName, Func<Config> config, Func<ActorSystem, RaftGroup> startNode,
        Action<ActorSystem, RaftGroup>? started = null)
    {
        using var signal = new EndSignal();

        StderrLogger.Hold();
        ActorSystem? system = null;
        var code = ExitCodes.Done;
        try
        {
            // On another thread, so that a signal can interrupt the start.
            var start = Task.Run(() => Start(systemName, config(), startNode));
            await Task.WhenAny(start, signal.Came);
            if (start.IsCompleted || start.Wait(StopLimit))
            {
                (system, var group) = await start;
                started?.Invoke(system, group);
                code = await Watch(group, signal.Came);
            }
        }
        catch (Exception problem)
        {
            if (log == LogLevel.DebugLevel) StderrLogger.Release();
            code = ExitCodes.Report(ExitCodes.Failure, Sentence(problem));
        }

        await Stop(system);
        return code;
    }

    (ActorSystem, RaftGroup) Start(string name, Config config, Func<ActorSystem, RaftGroup> startNode)
    {
        var system = ActorSystem.Create(name, ApplicationFile.SetupOf(config, file));
        try
        {
            return (system, startNode(system));
        }
        catch
        {
            system.Terminate().Wait(StopLimit);
            throw;
        }
    }

    static async Task<int> Watch(RaftGroup group, Task signal)
    {
        var begun = Task.WhenAny(group.WhenReady, group.WhenStopped, signal);
        if (await Task.WhenAny(begun, Task.Delay(QuietStart)) != begun) StderrLogger.Release();
        await begun;
        if (signal.IsCompleted)
        {
            StderrLogger.Release();
            return ExitCodes.Done;
        }

        await group.WhenReady;
        StderrLogger.Release();
        StderrLogger.Say("ready");

        await Task.WhenAny(group.WhenStopped, signal);
        if (!group.WhenStopped.IsCompleted || (await group.WhenStopped).Cause is not { } cause) return ExitCodes.Done;
        return ExitCodes.Report(ExitCodes.Failure, cause.Message);
    }

    static async Task Stop(ActorSystem? system)
    {
        if (system is null) return;
        try
        {
            await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(StopLimit);
        }
        catch (TimeoutException)
        {
            // It is safe to exit anyway: acknowledged writes are durable.
        }
    }

    string Sentence(Exception problem) =>
        NodeConfig.Causes(problem).OfType<SocketException>().FirstOrDefault() is { } socket
        ? $"Node \"{node}\" refuses to start: it cannot listen on {listen}: {socket.Message}."
        : NodeConfig.Sentence(problem, file);
}

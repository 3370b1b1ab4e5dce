using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary>Runs one node until a signal or a failure.</summary>
public static class ServerHost
{
    /// <summary>Then the log is shown: the start waits for its storage.</summary>
    static readonly TimeSpan QuietStart = TimeSpan.FromSeconds(3);

    // The node ends within 5 s, whatever its disk does.
    static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(4);

    /// <summary>Returns 0 after a signal, <see cref="ExitCodes.Failure"/> after an error.</summary>
    /// <param name="app">The program.</param>
    /// <param name="options">The command line.</param>
    /// <param name="started">Starts whatever else runs in the node's process.</param>
    public static async Task<int> Run(SampleApp app, ServerOptions options,
        Action<ActorSystem, RaftGroup>? started = null)
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(options);
        using var signal = new EndSignal();

        StderrLogger.Hold();
        ActorSystem? system = null;
        var code = ExitCodes.Done;
        try
        {
            // So that signals work during the start.
            var start = Task.Run(() => Start(app, options));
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
            if (options.Log == LogLevel.DebugLevel) StderrLogger.Release();
            StderrLogger.Say(Sentence(options, problem));
            code = ExitCodes.Failure;
        }

        await Stop(system);
        return code;
    }

    static (ActorSystem System, RaftGroup Group) Start(SampleApp app, ServerOptions options)
    {
        var system = ActorSystem.Create(app.Name, BootstrapSetup.Create().WithConfig(ConfigOf(app, options)));
        try
        {
            var settings = RaftSettings.Create(system).WithClusterId(options.Cluster).WithNodeId(options.Node);
            settings = options.Join ? settings.WithMembers().WithJoin(true) : settings.WithMembers(options.Members);
            if (options.DataDir is not null) settings = settings.WithDataDir(options.DataDir);
            return (system, Raft.Get(system).Start(app.Machine, settings));
        }
        catch
        {
            system.Terminate().Wait(StopLimit);
            throw;
        }
    }

    static Config ConfigOf(SampleApp app, ServerOptions options)
    {
        var self = HostPort.Parse(options.Self.Address);
        return NodeConfig.Of(app, options.Node, ProgramHocon.Node(self, options.Listen ?? self, options.Log),
            options.ConfigFile);
    }

    static async Task<int> Watch(RaftGroup group, Task told)
    {
        var begun = Task.WhenAny(group.WhenReady, group.WhenStopped, told);
        if (await Task.WhenAny(begun, Task.Delay(QuietStart)) != begun) StderrLogger.Release();
        await begun;
        if (told.IsCompleted)
        {
            StderrLogger.Release();
            return ExitCodes.Done;
        }

        await group.WhenReady;
        StderrLogger.Release();
        StderrLogger.Say("ready");

        await Task.WhenAny(group.WhenStopped, told);
        if (!group.WhenStopped.IsCompleted || (await group.WhenStopped).Cause is not { } cause) return ExitCodes.Done;
        StderrLogger.Say(cause.Message);
        return ExitCodes.Failure;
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
            // Acknowledged writes are durable.
        }
    }

    static string Sentence(ServerOptions options, Exception problem) =>
        NodeConfig.Causes(problem).OfType<SocketException>().FirstOrDefault() is { } socket
        ? $"Node \"{options.Node}\" refuses to start: it cannot listen at "
        + $"{options.Listen?.ToString() ?? options.Self.Address}: {socket.Message}."
        : NodeConfig.Sentence(problem, options.ConfigFile);
}

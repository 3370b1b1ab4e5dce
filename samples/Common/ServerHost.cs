using Akka.Actor;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Common;

/// <summary>Runs one node of a sample until a signal or a failure.</summary>
public static class ServerHost
{
    /// <summary>Returns 0 after a signal, <see cref="ExitCodes.Failure"/> after an error.</summary>
    /// <param name="app">The program.</param>
    /// <param name="options">The command line.</param>
    /// <param name="started">Starts whatever else runs in the node's process.</param>
    public static Task<int> Run(SampleApp app, ServerOptions options, Action<ActorSystem, RaftGroup>? started = null)
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(options);
        var self = HostPort.Parse(options.Self.Address);
        var listen = options.Listen ?? self;
        return new NodeHost(options.Node, listen, options.ConfigFile, options.Log).Run(
            app.Name,
            () => NodeConfig.Of(app, options.Node, ProgramHocon.Node(self, listen, options.Log), options.ConfigFile),
            system => Start(app, options, system),
            started);
    }

    static RaftGroup Start(SampleApp app, ServerOptions options, ActorSystem system)
    {
        var settings = RaftSettings.Create(system).WithClusterId(options.Cluster).WithNodeId(options.Node);
        settings = options.Join ? settings.WithMembers().WithJoin(true) : settings.WithMembers(options.Members);
        if (options.DataDir is not null) settings = settings.WithDataDir(options.DataDir);
        return Raft.Get(system).Start(app.Machine, settings);
    }
}

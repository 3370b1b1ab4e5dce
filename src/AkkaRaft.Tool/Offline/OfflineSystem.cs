using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.Tool;

/// <summary>Runs a command on a stopped node's data, in an ActorSystem without remoting.</summary>
public static class OfflineSystem
{
    /// <summary>Help text for a program that does not have the application's state machine.</summary>
    public static string WithoutMachine(OperatorProgram app)
    {
        ArgumentNullException.ThrowIfNull(app);
        return app.ServesAnyGroup
            ? " This does not need the application: entries and state are treated as opaque bytes. Only the "
            + "application, with its state machine, can start the node afterwards."
            : "";
    }

    /// <summary>Runs a command.</summary>
    /// <param name="app">The program.</param>
    /// <param name="options">The node.</param>
    /// <param name="run">The command; returns its exit code.</param>
    /// <returns>The exit code; <see cref="ExitCodes.NotApplied"/> after a failure.</returns>
    public static Task<int> Run(OperatorProgram app, OfflineOptions options,
        Func<ActorSystem, RaftSettings, Task<int>> run) => Run(app, options, () => null, run);

    /// <summary>Runs a command; <paramref name="findGroup"/> supplies the group if no option names one.</summary>
    internal static async Task<int> Run(OperatorProgram app, OfflineOptions options, Func<GroupId?> findGroup,
        Func<ActorSystem, RaftSettings, Task<int>> run)
    {
        ArgumentNullException.ThrowIfNull(app);
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(run);
        ActorSystem? system = null;
        try
        {
            var config = NodeConfig.Of(app, options.Node, ProgramHocon.Offline(LogLevel.WarningLevel),
                options.ConfigFile);
            system = ActorSystem.Create(app.Name, BootstrapSetup.Create().WithConfig(config));
            var settings = (options.Group ?? findGroup()) is { } group
                ? RaftSettings.Create(system, group.Value)
                : RaftSettings.Create(system);
            settings = settings.WithNodeId(options.Node);
            if (options.Cluster is { } cluster) settings = settings.WithClusterId(cluster);
            return await run(system, options.DataDir is null ? settings : settings.WithDataDir(options.DataDir));
        }
        catch (Exception problem)
        {
            return ExitCodes.Report(ExitCodes.NotApplied, NodeConfig.Sentence(problem, options.ConfigFile));
        }
        finally
        {
            if (system is not null) await system.Terminate();
        }
    }
}

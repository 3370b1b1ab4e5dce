using System.CommandLine;
using AkkaRaft;
using AkkaRaft.Samples.ClusterLauncher;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Samples.ClusterLauncher.Measuring;
using AkkaRaft.Tool;

var nodes = new Option<int>("--nodes")
{
    Description = "The number of nodes, 1 to 9.", HelpName = "N", DefaultValueFactory = _ => 3, Recursive = true,
};
nodes.Validators.Add(result =>
{
    if (result.GetValueOrDefault<int>() is < 1 or > 9) result.AddError("--nodes must be 1 to 9.");
});
var data = new Option<DirectoryInfo?>("--data")
{
    Description = "The folder for the nodes' data and logs. Default: ./launcher-data; for the demo, a temporary "
        + "folder.", HelpName = "DIR", Recursive = true,
};
var basePort = new Option<int?>("--base-port")
{
    Description = "Node N listens on this port + N. Default: 4050; for the demo, free ports.",
        HelpName = "PORT", Recursive = true,
};
basePort.Validators.Add(result =>
{
    if (result.GetValueOrDefault<int?>() is < 1 or > 65_526) result.AddError("--base-port must be 1 to 65526.");
});

var web = new Option<int?>("--web")
{
    Description = "Also serve a dashboard on this machine. Default port: any free port.", HelpName = "PORT",
    Arity = ArgumentArity.ZeroOrOne,
};
web.Validators.Add(result =>
{
    if (result.GetValueOrDefault<int?>() is < 1 or > 65_535) result.AddError("--web must be 1 to 65535.");
});

var config = ConfigFile.Option("A HOCON file for the nodes and the launcher's client, such as hocon/tls.conf.");
config.Recursive = true;

var demo = new Command("demo",
    "Runs unattended: writes, kills the leader, reads everything back, and reports lost writes (none).");
demo.SetAction((parsed, cancellationToken) =>
    Launcher.RunDemo(parsed.GetValue(nodes), parsed.GetValue(data), parsed.GetValue(basePort), parsed.GetValue(config),
        cancellationToken));

var json = StatusCommands.JsonOption();
var status = new Command("status", StatusCommands.StatusDescription) { json };
status.SetAction(async (parsed, _) => CommandLineProgram.Exit(
    await StatusCommands.Status(HashmapApp.App,
        Launcher.ClientOf(parsed.GetValue(nodes), parsed.GetValue(data), parsed.GetValue(basePort),
            parsed.GetValue(config)), parsed.GetValue(json))));
var explain = new Command("explain", StatusCommands.ExplainDescription) { json };
explain.SetAction(async (parsed, _) => CommandLineProgram.Exit(
    await StatusCommands.Explain(HashmapApp.App,
        Launcher.ClientOf(parsed.GetValue(nodes), parsed.GetValue(data), parsed.GetValue(basePort),
            parsed.GetValue(config)), parsed.GetValue(json))));

var runs = new Option<int>("--runs")
    { Description = "The number of rolling restarts.", HelpName = "N", DefaultValueFactory = _ => 10 };
var rolling = new Command("rolling-restart",
    "Measures rolling restarts under load: prints the longest gap between acknowledged writes, and the failed writes.")
{
    runs,
};
rolling.SetAction((parsed, cancellationToken) => Launcher.Measure(parsed.GetValue(nodes), new MeasuredCluster(),
    new RollingRestart(parsed.GetValue(runs)).Run, cancellationToken));

var root = new RootCommand("Starts a local cluster of hashmap nodes, shows its live status, and accepts commands to "
    + "write, read, and kill, stop or pause nodes.")
{
    nodes, data, basePort, config, web, demo, status, explain, rolling,
};
foreach (var command in MeasuringCommands.OfSnapshots()) root.Add(command);
var ofThatLauncher = HashmapApp.App with
{
    Peers = new PeersUnlessTold("the nodes of the launcher whose data is in --data",
        parsed => Launcher.PeersOf(parsed.GetValue(nodes), parsed.GetValue(data), parsed.GetValue(basePort))),
    DataOf = (parsed, id) => Launcher.FolderOf(parsed.GetValue(data), id),
};
root.Add(MembersCommands.Create(ofThatLauncher));
root.Add(TransferCommand.Create(ofThatLauncher));
root.Add(BackupCommands.Create(ofThatLauncher));
root.Add(RecoverCommand.Create(ofThatLauncher));
root.SetAction((parsed, cancellationToken) =>
    Launcher.RunLive(parsed.GetValue(nodes), parsed.GetValue(data), parsed.GetValue(basePort), parsed.GetValue(config),
        parsed.GetResult(web) is null ? null : parsed.GetValue(web) ?? 0, cancellationToken));

if (CommandLineProgram.Prepare(root, args) is { } fault)
{
    StderrLogger.Say(fault);
    return ExitCodes.Usage;
}

try
{
    // After Ctrl-C the nodes have 5 s to stop before they are killed.
    return await root.Parse(args).InvokeAsync(
        new InvocationConfiguration
        {
            ProcessTerminationTimeout = TimeSpan.FromSeconds(8), EnableDefaultExceptionHandler = false,
        });
}
catch (Exception failed)
{
    // One sentence for known errors, a stack trace for others.
    var isExpected = failed is InvalidOperationException or FormatException or RaftSettingsException;
    if (failed is not OperationCanceledException)
        await Console.Error.WriteLineAsync(isExpected ? failed.Message : failed.ToString());
    return 1;
}

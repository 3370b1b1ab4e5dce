using System.CommandLine;
using AkkaRaft.Samples.Common;
using AkkaRaft.Samples.Hashmap;
using AkkaRaft.Samples.Hashmap.Driving;
using AkkaRaft.Tool;

var root = new RootCommand("A replicated map from keys to JSON values: server runs a node, each operation has a "
    + "command, and drive serves scripts.")
{
    ServerCommand.Create(HashmapApp.App, options => ServerHost.Run(HashmapApp.App, options)),
};
foreach (var command in ClientCommands.Create()) root.Add(command);
foreach (var command in OperatorCommands.Create(HashmapApp.App)) root.Add(command);
root.Add(DriveCommand.Create());

return CommandLineProgram.Exit(await CommandLineProgram.Run(root, args));

using System.CommandLine;
using System.CommandLine.Help;
using AkkaRaft.Tool;

var app = new OperatorProgram("akkaraft", BasePort: 0) { ServesAnyGroup = true };

// Not a RootCommand: the help would name it AkkaRaft.Tool.
var root = new Command(
    app.Name,
    "The AkkaRaft operator tool: inspects, reconfigures, backs up and recovers any group, without the application's "
    + "types. Select the group with --cluster and --peers, or with --config and the application's configuration file. "
    + "It also runs and uses a coordination group: serve, kv and lock.")
{
    new HelpOption(), new VersionOption(),
};
foreach (var command in OperatorCommands.Create(app)) root.Add(command);

return CommandLineProgram.Exit(await CommandLineProgram.Run(root, args));

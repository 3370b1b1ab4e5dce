using System.CommandLine;
using Akka.Actor;
using AkkaRaft.Samples.Common;
using AkkaRaft.Samples.Register;
using AkkaRaft.Tool;

var app = new SampleApp(
    "register", 4150, Props.Create(() => new RegisterMachine()), operation =>
        operation is Read, RegisterMachine.RefusalOf);

var value = OperationCommand.Json("json", "A non-null JSON value. A string needs its quotes: '\"text\"'.");
var expected = OperationCommand.Json("expected",
    "The expected current JSON value; null if nothing has been written yet.");
var next = OperationCommand.Json("new", "The new JSON value, not null.");

var root = new RootCommand("One replicated value: server runs a node, the other commands read and write it.")
{
    ServerCommand.Create(app, options => ServerHost.Run(app, options)),
    OperationCommand.Create(app, "get", "Prints the value. Exit code 1 if none was written yet.", _ => new Read(),
        _ => "nothing was written yet", new ReadOptionSet()),
    OperationCommand.Create(app, "put", "Writes the value.", result => new Write(result.GetRequiredValue(value)), null,
        value),
    OperationCommand.Create(
        app, "cas", "Compare-and-set: writes the value if the register has the expected value. Prints true, or false "
            + "with exit code 1.",
        result => new CompareAndSet(result.GetRequiredValue(expected), result.GetRequiredValue(next)), null, expected,
        next),
};
foreach (var command in OperatorCommands.Create(app)) root.Add(command);
return CommandLineProgram.Exit(await CommandLineProgram.Run(root, args));

using System.CommandLine;
using System.Net;

namespace AkkaRaft.Tool;

/// <summary><c>dashboard</c>: serves the dashboard until SIGINT or SIGTERM.</summary>
public static class DashboardCommand
{
    /// <summary>Creates the command.</summary>
    public static Command Create(OperatorProgram app)
    {
        var options = new ClientOptionSet(app);
        var port = new Option<int>("--port")
            { Description = "The dashboard's local port. [default: any free port]", HelpName = "PORT" };
        port.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 0 or > IPEndPoint.MaxPort)
                result.AddError($"--port must be 1 to {IPEndPoint.MaxPort}.");
        });
        var rows = new Option<bool>("--rows")
            { Description = "Shows the rows of the group's tables too. Anyone with the URL can then read all data." };
        var command = new Command("dashboard",
            "Serves a dashboard on this machine until Ctrl-C: leader, unhealthy nodes, recent events, write rate and "
            + "latency. It works without a leader. Anyone with its URL can transfer leadership.")
            { port, rows };
        options.AddTo(command);
        command.SetAction((result, _) => Run(app, options.Read(result), result.GetValue(port), result.GetValue(rows)));
        return command;
    }

    static async Task<int> Run(OperatorProgram app, ClientOptions target, int port, bool showsRows)
    {
        using var signal = new EndSignal();
        await using var session = ClientSession.Open(app, target);
        try
        {
            await using var page = await LocalPage.Start(session.Client, port, shown =>
            {
                shown.Tables.Add(CoordinationGroup.Holders);
                shown.LocalBrowsersMayReadRows = showsRows;
            });
            var code = StandardOutput.WriteLine(page.Address, ExitCodes.Done);
            if (code == ExitCodes.Done) await signal.Came;
            return code;
        }
        catch (IOException taken)
        {
            return ExitCodes.Report(ExitCodes.Failure,
                $"The page cannot be served: {taken.Message.TrimEnd('.')}. Choose another --port.");
        }
    }
}

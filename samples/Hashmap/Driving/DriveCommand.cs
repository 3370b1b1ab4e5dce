using System.CommandLine;
using System.Globalization;
using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Hashmap.Driving;

/// <summary><c>drive</c></summary>
public static class DriveCommand
{
    const int MaxClients = 10_000;

    /// <summary>Creates the command.</summary>
    public static Command Create()
    {
        var options = new ClientOptionSet(HashmapApp.App);
        var clients = new Option<int>("--clients")
        {
            Description = "The number of clients. Input line i goes to client i mod N, which runs its lines in order. "
                + "[default: 1]",
            HelpName = "N",
            CustomParser = Parsed.As(ParseClients),
        };
        var command = new Command(
            "drive",
            """Runs operations from stdin, one JSON object per line: {"id":7,"op":"add","key":"k","value":1}, """
            + "and prints one result line for each. The input is UTF-8, or UTF-16 with a byte order mark.")
        {
            clients,
        };
        options.AddTo(command);
        command.SetAction((result, _) => Run(options.Read(result), result.Or(clients, 1)));
        return command;
    }

    static async Task<int> Run(ClientOptions options, int clients)
    {
        // Concurrent operations share messages.
        await using var session = ClientSession.Open(HashmapApp.App, options);
        var client = new SampleClient(HashmapApp.App, session);
        var output = new AnswerWriter(StandardOutput.Open());
        try
        {
            var drive = new Drive(clients, _ => client, options.Timeout, output, TimeProvider.System,
                StandardInput.HasEnded());
            await drive.Run(LineReader.Read(Console.OpenStandardInput()));
            return ExitCodes.Done;
        }
        catch (IOException broken)
        {
            StderrLogger.Say(string.Create(
                CultureInfo.InvariantCulture,
                $"drive stops after {output.Written} answered lines, because the answers cannot be written: "
                + $"{broken.Message} Operations in flight may have been applied."));
            return ExitCodes.Failure;
        }
    }

    static int ParseClients(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
        && number is >= 1 and <= MaxClients
            ? number
            : throw new FormatException($"\"{text}\" is not a number of clients. It is from 1 to {MaxClients}.");
}

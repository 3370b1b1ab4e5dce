using System.CommandLine;
using System.CommandLine.Parsing;

namespace AkkaRaft.Tool;

/// <summary>The options with which <c>log</c> and <c>state</c> choose what they read.</summary>
internal sealed class DataSource(OperatorProgram app)
{
    readonly ClientOptionSet _client = new(app, TimeSpan.FromSeconds(10));

    readonly Argument<string?> _path = new("path")
    {
        Description = "Without it, the running group is read. The data folder of a stopped process "
            + "(akka.raft.data-dir), or a backup file.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    readonly Option<bool> _archive = new("--archive")
        { Description = "Read the log archive. Without a path, it is at Backup:Folder of the service's settings." };

    /// <returns>False for a negative result.</returns>
    public delegate Task<bool> Printer<in T>(ParseResult result, T source, StreamWriter output);

    public Option<bool> Json { get; } = NewJson();

    public Option<bool> Raw { get; } = new("--raw")
    {
        Description = "Print values exactly as stored: [[\"Seat\"],\"A1\"] for {\"Seat\":\"A1\"}.",
    };

    public static Option<bool> NewJson() => new("--json") { Description = "Print one JSON object per line." };

    /// <summary>Prints a list. An empty one is a negative result, and gets a sentence on stderr.</summary>
    public static Task<int> Print(IAsyncEnumerable<string> lines, string ifEmpty) => Print(async output =>
    {
        var hasLines = false;
        await foreach (var line in lines)
        {
            await output.WriteLineAsync(PrintedText.Line(line));
            hasLines = true;
        }

        if (!hasLines) StderrLogger.Say(ifEmpty);
        return hasLines;
    });

    /// <summary>Prints to stdout, and turns a reader that has gone into an exit code.</summary>
    /// <param name="print">Returns false for a negative result.</param>
    public static async Task<int> Print(Func<StreamWriter, Task<bool>> print)
    {
        try
        {
            await using var output = new StreamWriter(StandardOutput.Open()) { NewLine = "\n" };
            return await print(output) ? ExitCodes.Done : ExitCodes.DataSaysNo;
        }
        catch (IOException closed)
        {
            return ExitCodes.Report(ExitCodes.Failure, $"The output is incomplete: {closed.Message}");
        }
    }

    /// <summary>Adds the options, and runs the function for the source that they choose.</summary>
    public void AddTo(Command command, Printer<RaftStoredData> ofStored, Printer<RaftInspector> ofRunning,
        Printer<RaftArchive>? ofArchive = null)
    {
        if (ofArchive is not null) _path.Description += " Or the folder, s3:// or azure:// location of a log archive.";
        command.Add(_path);
        if (ofArchive is not null && app.ServesAnyGroup) command.Add(_archive);
        command.Add(Json);
        command.Add(Raw);
        _client.AddTo(command, asksNobody: IsOffline);
        if (!app.ServesAnyGroup) command.Add(_client.Group);
        command.Validators.Add(result =>
        {
            if (!IsOffline(result)) return;
            if (_client.NamesPeers(result) || (_client.NamedCluster(result) is not null && !IsArchive(result)))
                result.AddError("Give either a path, or the options of a running group.");
            else if (result.GetValue(_path) is null) ArchiveLocation.RequireInSettings(result, _client.Group);
        });
        command.SetAction((result, _) => IsOffline(result.CommandResult) ? Read(result, result.GetValue(_path))
            : ReplicaCommands.Run(app, _client.Read(result),
                (client, _) => Print(output => ofRunning(result, client.Inspector, output))));

        bool IsOffline(CommandResult result) => result.GetValue(_path) is not null || result.GetValue(_archive);

        bool IsArchive(CommandResult result) =>
            result.GetValue(_archive) || (ofArchive is not null && ArchiveCommands.IsArchive(result.GetValue(_path)!));

        async Task<int> Read(ParseResult result, string? path)
        {
            var group = result.GetValue(_client.Group);
            try
            {
                if (IsArchive(result.CommandResult))
                {
                    var archive = await ArchiveLocation.Open(result, path, _client.NamedCluster(result.CommandResult),
                        group?.Value);
                    return await Print(output => ofArchive!(result, archive, output));
                }

                using var data = RaftStoredData.Open(path!, group);
                return await Print(output => ofStored(result, data, output));
            }
            catch (Exception refused) when (refused is RaftStorageException or RaftBackupException or ArgumentException
                or FormatException)
            {
                return ExitCodes.Report(ExitCodes.NotApplied, refused.Message);
            }
        }
    }
}

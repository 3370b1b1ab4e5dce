using System.CommandLine;

namespace AkkaRaft.Tool;

/// <summary>The options with which <c>log</c> and <c>state</c> choose a folder, a backup or a running group.</summary>
internal sealed class DataSource(OperatorProgram app)
{
    readonly ClientOptionSet _client = new(app, TimeSpan.FromSeconds(10));

    readonly Argument<string?> _path = new("path")
    {
        Description = "The data folder of a stopped process (akka.raft.data-dir), or a backup file. Without it, the "
            + "running group is read.",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public Option<bool> Json { get; } = new("--json") { Description = "Print one JSON object per line." };

    public Option<bool> Raw { get; } = new("--raw")
    {
        Description = "Print values exactly as stored: [[\"Seat\"],\"A1\"] for {\"Seat\":\"A1\"}.",
    };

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

    public void AddTo(Command command, Func<ParseResult, RaftStoredData, StreamWriter, Task<bool>> ofStored,
        Func<ParseResult, RaftInspector, StreamWriter, Task<bool>> ofRunning)
    {
        command.Add(_path);
        command.Add(Json);
        command.Add(Raw);
        _client.AddTo(command, asksNobody: result => result.GetValue(_path) is not null);
        if (!app.ServesAnyGroup) command.Add(_client.Group);
        command.Validators.Add(result =>
        {
            if (result.GetValue(_path) is not null && _client.NamesCluster(result))
                result.AddError("Give either a path, or the options of a running group.");
        });
        command.SetAction((result, _) => result.GetValue(_path) is { } path
            ? ReadStored(path, result.GetValue(_client.Group), (data, output) => ofStored(result, data, output))
            : ReplicaCommands.Run(app, _client.Read(result),
                (client, _) => Print(output => ofRunning(result, client.Inspector, output))));
    }

    static async Task<int> ReadStored(string path, GroupId? group, Func<RaftStoredData, StreamWriter, Task<bool>> print)
    {
        try
        {
            using var data = RaftStoredData.Open(path, group);
            return await Print(output => print(data, output));
        }
        catch (Exception refused) when (refused is RaftStorageException or RaftBackupException or ArgumentException)
        {
            return ExitCodes.Report(ExitCodes.NotApplied, refused.Message);
        }
    }
}

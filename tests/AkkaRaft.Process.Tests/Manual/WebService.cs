namespace AkkaRaft.Process.Tests.Manual;

/// <summary>A program that <c>dotnet run</c> has started.</summary>
internal sealed class WebService(ProcessStartInfo start, ITestOutputHelper report) : IAsyncDisposable
{
    readonly ChildProcess _program = ChildProcess.Start(InOwnProcessGroup(start));

    public IReadOnlyList<string> Output => _program.Output.Lines;

    /// <summary>Waits for a line of its output that contains this part, and fails at once if it ends.</summary>
    public Task Prints(string part) =>
        _program.Output.WaitFor(part, line => line.Contains(part, StringComparison.Ordinal), 3 * ClusterTest.Patience);

    /// <summary>Waits until the answer to a GET contains this part.</summary>
    public static async Task Answers(int port, string path, string part)
    {
        using var http = new HttpClient();
        await Eventually.Holds($"{part} at {port}/{path}", async () =>
        {
            try
            {
                return await http.GetStringAsync($"http://localhost:{port}/{path}");
            }
            catch (HttpRequestException failure)
            {
                return failure.Message;
            }
        }, text => text.Contains(part, StringComparison.Ordinal), 3 * ClusterTest.Patience);
    }

    public async ValueTask DisposeAsync()
    {
        // To the whole group, as a terminal signals. If its build is up to date, dotnet run does not pass it on.
        Signals.Terminate(-_program.Id);
        await _program.Exited.WaitAsync(ClusterTest.Patience);
        report.WriteLine(string.Join('\n', Output.Concat(_program.Errors.Lines)));
    }

    static ProcessStartInfo InOwnProcessGroup(ProcessStartInfo start)
    {
        start.ArgumentList.Insert(0, start.FileName);
        start.FileName = "setsid";
        return start;
    }
}

namespace AkkaRaft.Process.Tests.Manual;

/// <summary>A program that <c>dotnet run</c> has started.</summary>
internal sealed class WebService(ProcessStartInfo start, ITestOutputHelper report) : IAsyncDisposable
{
    readonly ChildProcess _program = ChildProcess.Start(start);

    public IReadOnlyList<string> Output => _program.Output.Lines;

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
        // dotnet run passes it on.
        _program.Terminate();
        await _program.Exited.WaitAsync(ClusterTest.Patience);
        report.WriteLine(string.Join('\n', Output.Concat(_program.Errors.Lines)));
    }
}

using System.Threading.Channels;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>The service of samples/Upgrade, used through its console.</summary>
internal sealed class StockNode(ReadmeUser user, string command, int number) : IAsyncDisposable
{
    readonly SemaphoreSlim _console = new(1);
    readonly List<ChildProcess> _runs = [];
    Channel<string> _lines = Channel.CreateUnbounded<string>();

    ChildProcess Program => _runs[^1];

    public string Said => string.Join('\n', _runs.SelectMany(run => run.Output.Lines.Concat(run.Errors.Lines)));

    public Task<int> Exited => Program.Exited.WaitAsync(ClusterTest.Patience);

    /// <summary>The version must be built into the folder of that name.</summary>
    public void Start(string version)
    {
        var start = user.Typed(command.Replace("NODE=1", $"NODE={number}").Replace("version1", version));
        var lines = _lines = Channel.CreateUnbounded<string>();
        var run = ChildProcess.Start(start, input: true, onOutput: line => lines.Writer.TryWrite(line));
        _runs.Add(run);
        _ = run.Exited.ContinueWith(_ => lines.Writer.TryComplete(), TaskScheduler.Default);
    }

    /// <summary>Fails if the node ends instead.</summary>
    public Task<string> WhenReady() => Answer("Ready.");

    public async Task Become(string version)
    {
        await _console.WaitAsync();
        await End();
        Start(version);
        await WhenReady();
        _console.Release();
    }

    /// <summary>It must have run until then.</summary>
    public async Task End()
    {
        await Program.Input.WriteLineAsync();
        if (await Exited is var code and not 0)
            throw new InvalidOperationException($"Node {number} ended with exit code {code}:\n{Said}");
    }

    public async Task<string> Say(string line)
    {
        await _console.WaitAsync();
        await Program.Input.WriteLineAsync(line);
        var answer = await Answer($"{line}: ");
        _console.Release();
        return answer[$"{line}: ".Length..];
    }

    /// <summary>Null unless the answer is "N pieces".</summary>
    public static int? Pieces(string answer) =>
        answer.EndsWith(" pieces", StringComparison.Ordinal)
            ? int.Parse(answer[..^" pieces".Length], CultureInfo.InvariantCulture) : null;

    public async ValueTask DisposeAsync()
    {
        foreach (var run in _runs) await run.DisposeAsync();
        _console.Dispose();
    }

    async Task<string> Answer(string beginning)
    {
        using var patience = new CancellationTokenSource(ClusterTest.Patience);
        try
        {
            await foreach (var line in _lines.Reader.ReadAllAsync(patience.Token))
            {
                if (line.StartsWith(beginning, StringComparison.Ordinal)) return line;
            }
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"Node {number} did not say \"{beginning}\":\n{Said}");
        }

        throw new InvalidOperationException($"Node {number} has ended and did not say \"{beginning}\":\n{Said}");
    }
}

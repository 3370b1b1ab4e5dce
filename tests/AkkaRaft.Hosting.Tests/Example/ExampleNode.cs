using System.Diagnostics;

namespace AkkaRaft.Hosting.Tests.Example;

/// <summary>Example/Program.cs, in a process.</summary>
internal sealed class ExampleNode(int id, string[] members, string folder) : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    readonly HttpClient _http = new();

    Process? _process;

    volatile bool _isReady = true;

    public string Page { get; } = $"http://127.0.0.1:{FreePort.Next()}";

    /// <summary>What the load balancer saw last.</summary>
    public bool IsReady
    {
        get => _isReady;
        set => _isReady = value;
    }

    public void Start()
    {
        var start = new ProcessStartInfo("dotnet", [typeof(Counter).Assembly.Location, "--urls", Page])
        {
            WorkingDirectory = AppContext.BaseDirectory,
            RedirectStandardOutput = true,
            Environment =
            {
                ["Raft__NodeId"] = $"{id}",
                ["Raft__DataDir"] = Path.Combine(folder, $"{id}"),
                ["DrainTime"] = "00:00:03",
                ["Raft__ElectionTimeoutMin"] = "3s",   // a busy machine must not look like a dead leader
                ["Raft__ElectionTimeoutMax"] = "5s",
                ["DOTNET_TC_CallCountingDelayMs"] = "1000",   // no node lives long enough to gain by compiling twice
            },
        };
        for (var i = 0; i < members.Length; i++) start.Environment[$"Raft__Members__{i}"] = members[i];
        _process = Process.Start(start)!;
        _process.OutputDataReceived += (_, _) => { };
        _process.BeginOutputReadLine();
    }

    public Task WhenReady() =>
        Eventually.Holds($"node {id} is ready", async () => await Get("/ready") is not null, Patience);

    /// <summary>As an orchestrator does.</summary>
    public async Task Restart()
    {
        using (var signal = Process.Start("sh", ["-c", $"kill -TERM {_process!.Id}"])) await signal.WaitForExitAsync();
        await _process.WaitForExitAsync().WaitAsync(Patience);
        _process.ExitCode.ShouldBe(0);
        _process.Dispose();
        Start();
        await WhenReady();
    }

    /// <summary>The response, or null if there is none or it is an error.</summary>
    public async Task<string?> Get(string path = "/")
    {
        try
        {
            using var answer = await _http.GetAsync(Page + path);
            return answer.IsSuccessStatusCode ? await answer.Content.ReadAsStringAsync() : null;
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    public void Kill()
    {
        _process?.Kill();
        _process?.WaitForExit();
    }

    public void Dispose()
    {
        Kill();
        _process?.Dispose();
        _http.Dispose();
    }
}

using System.Diagnostics;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

internal enum NodeProcessState
{
    New,

    Starting,

    Running,

    Paused,

    Stopping,

    Ended,

    /// <summary>Not a process of this launcher.</summary>
    Elsewhere,
}

/// <summary>
/// Successive processes of <c>hashmap server</c> with one id and data folder. Setters apply at the next start.
/// </summary>
internal sealed class HashmapNode(string id, string address, bool joins, string dataFolder, string logFile,
    Func<HashmapNode, IEnumerable<string>> arguments)
    : IAsyncDisposable
{
    readonly string _firstAddress = address;
    ChildProcess? _process;
    Task? _ready;
    bool _paused;
    bool _stopping;

    public string Id { get; } = id;

    public string Address { get; set; } = address;

    public bool IsMoved => Address != _firstAddress;

    /// <summary>With an empty folder it waits to be added.</summary>
    public bool Joins { get; } = joins;

    public string DataFolder { get; } = dataFolder;

    public string LogFile { get; } = logFile;

    public List<string> MoreArguments { get; } = [];

    /// <summary>Null for the cluster's.</summary>
    public FileInfo? ConfigFile { get; set; }

    /// <summary>A command before the program, such as <c>ip netns exec NAME</c>. It must keep the process id.</summary>
    public IReadOnlyList<string> StartedBy { get; set; } = [];

    /// <summary>Another build of hashmap.dll.</summary>
    public string? Program { get; set; }

    /// <summary>Starts a process, given the log for its stderr.</summary>
    public Func<ProcessStartInfo, OutputLog, ChildProcess> Launch { get; set; } =
        (program, errors) => ChildProcess.Start(program, errors);

    public Dictionary<string, string> Environment { get; } = [];

    public ChildProcess? Process => _process;

    public NodeProcessState State => _process switch
    {
        null => NodeProcessState.New,
        { HasExited: true } => NodeProcessState.Ended,
        _ when _paused => NodeProcessState.Paused,
        _ when _stopping => NodeProcessState.Stopping,
        _ when _ready is { IsCompletedSuccessfully: true } => NodeProcessState.Running,
        _ => NodeProcessState.Starting,
    };

    public string LastEvent { get; private set; } = "";

    public bool IsAlive => _process is { HasExited: false };

    public IReadOnlyList<string> LastLines(int count) => _process?.Errors.Last(count) ?? [];

    /// <exception cref="InvalidOperationException">The node is already running.</exception>
    public void Start()
    {
        if (IsAlive) throw new InvalidOperationException($"Node {Id} is running already, as process {_process!.Id}.");
        _paused = _stopping = false;
        var program = HashmapProgram.StartedBy(StartedBy, Program, arguments(this));
        foreach (var (name, value) in Environment) program.Environment[name] = value;
        _process = Launch(program, new OutputLog(LogFile, onLine: OnLogLine));
        LastEvent = "started";
        _ready = _process.Errors.WaitFor("ready", IsReady, Timeout.InfiniteTimeSpan);
    }

    /// <exception cref="TimeoutException">Not ready in time, or ended; the message has the last lines.</exception>
    public Task WhenReady(TimeSpan timeout, CancellationToken cancellationToken = default) =>
        Running().Errors.WaitFor($"node {Id} to be ready", IsReady, timeout, cancellationToken);

    /// <summary>kill -9; completes when the process is gone.</summary>
    public Task Kill()
    {
        var process = Running();
        LastEvent = "killed";
        process.Kill();
        return process.Exited;
    }

    /// <summary>SIGTERM; completes with the exit code.</summary>
    public Task<int> Stop()
    {
        var process = Running();
        _stopping = true;
        if (_paused) Resume();
        LastEvent = "asked to stop";
        process.Terminate();
        return process.Exited;
    }

    public void Pause()
    {
        Running().Pause();
        _paused = true;
        LastEvent = "paused";
    }

    public void Resume()
    {
        Running().Resume();
        _paused = false;
        LastEvent = "resumed";
    }

    public override string ToString() => $"{Id}={Address}";

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        if (_process is not null) await _process.DisposeAsync();
    }

    // Records a log line as the last event, without its time and level.
    void OnLogLine(string line)
    {
        if (IsReady(line)) return;
        var words = line.Split(' ', 3);
        LastEvent = words.Length == 3 && words[0].EndsWith('Z') ? words[2] : line;
    }

    static bool IsReady(string line) => line == "ready";

    ChildProcess Running() => IsAlive ? _process! : throw new InvalidOperationException($"Node {Id} is not running.");
}

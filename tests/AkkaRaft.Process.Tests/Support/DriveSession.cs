using System.Collections.Concurrent;
using System.Threading.Channels;

namespace AkkaRaft.Process.Tests.Support;

/// <summary>Sends lines to <c>hashmap drive</c> and matches the answers.</summary>
internal sealed class DriveSession : IAsyncDisposable
{
    const int Burst = 4;
    static readonly TimeSpan s_rest = TimeSpan.FromSeconds(1);

    readonly int _clients;
    readonly Lock _writing = new();
    readonly ConcurrentDictionary<long, Pending> _pending = new();
    readonly ConcurrentQueue<DriveOperation> _history = new();
    readonly ConcurrentQueue<string> _breaches = new();
    readonly Channel<string> _input = Channel.CreateUnbounded<string>();
    readonly ChildProcess _process;
    readonly bool _mayBeKilled;
    long _lines;

    DriveSession(ProcessStartInfo start, OutputLog errors, int clients, bool mayBeKilled)
    {
        (_clients, _mayBeKilled) = (clients, mayBeKilled);
        _process = ChildProcess.Start(start, errors, input: true, onOutput: Take);
        _ = WriteInput();
        _ = _process.Exited.ContinueWith(_ => EndPending(), TaskScheduler.Default);
    }

    /// <summary>In the order of the ends.</summary>
    public IReadOnlyList<DriveOperation> History => [.. _history];

    /// <summary>Unreadable or unexpected answers; must stay empty.</summary>
    public IReadOnlyCollection<string> Breaches => _breaches;

    public ChildProcess Process => _process;

    public static DriveSession Start(HashmapCluster cluster, int clients, string? peers = null, string timeout = "5s",
        string? program = null)
    {
        var start = HashmapProgram.StartedBy([], program, [
            "drive", "--peers", peers ?? cluster.Peers, "--clients", $"{clients}", "--timeout", timeout,
            .. cluster.ConfigFile is { } file ? (string[])["--config", file.FullName] : []]);
        start.Environment["AKKARAFT_SECRET"] = cluster.Secret;
        var errors = new OutputLog(Path.Combine(cluster.DataFolder, $"drive-{Guid.NewGuid():N}.log"));
        return new DriveSession(start, errors, clients, mayBeKilled: false);
    }

    /// <summary>Starts a node that also drives. What it has not answered when it ends has an unknown outcome.</summary>
    public static DriveSession InNode(ProcessStartInfo node, OutputLog errors, int clients) =>
        new(node, errors, clients, mayBeKilled: true);

    public Task<DriveOperation> Send(DriveRequest request) => Send(_ => request);

    /// <summary>For a request that depends on its client.</summary>
    public Task<DriveOperation> Send(Func<int, DriveRequest> requestOfClient)
    {
        lock (_writing)
        {
            var id = _lines++;
            var client = (int)(id % _clients);
            var pending = new Pending(requestOfClient(client), client);
            _pending[id] = pending;
            _input.Writer.TryWrite(pending.Request.ToJson(id));
            if (_process.Exited.IsCompleted) EndPending();
            return pending.Ended.Task;
        }
    }

    /// <summary>Keeps all clients busy until cancelled, then waits for the answers.</summary>
    public Task Load(Func<int, DriveRequest> next, Action<DriveOperation> ended, CancellationToken until) =>
        // Two lines per client, so that none waits for the test.
        Load(2 * _clients, next, ended, until);

    /// <summary>Keeps so many lines in flight until cancelled, or until the node that drives has ended.</summary>
    public Task Load(int lines, Func<int, DriveRequest> next, Action<DriveOperation> ended, CancellationToken until) =>
        Task.WhenAll(Enumerable.Range(0, lines).Select(async _ =>
        {
            while (!until.IsCancellationRequested && !(_mayBeKilled && _process.HasExited)) ended(await Send(next));
        }));

    /// <summary>
    /// Pauses after each burst: clients still contend for the same keys, and starting nodes get the cores.
    /// </summary>
    public Task LoadInBursts(Func<int, DriveRequest> next, Action<DriveOperation> ended, CancellationToken until) =>
        Task.WhenAll(Enumerable.Range(0, 2 * _clients).Select(async _ =>
        {
            for (var sent = 1; !until.IsCancellationRequested; sent++)
            {
                ended(await Send(next));
                if (sent % Burst == 0)
                    await Task.Delay(s_rest, until).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }));

    public async Task<int> End()
    {
        _input.Writer.TryComplete();
        return await _process.Exited.WaitAsync(ClusterTest.Patience);
    }

    /// <inheritdoc />
    public ValueTask DisposeAsync() => _process.DisposeAsync();

    // In the background: the pipe to a paused process fills up, and must not block the test's threads.
    async Task WriteInput()
    {
        try
        {
            await foreach (var line in _input.Reader.ReadAllAsync().ConfigureAwait(false))
                await _process.Input.WriteLineAsync(line).ConfigureAwait(false);
            _process.Input.Close();
        }
        catch (IOException)
        {
            // The process has ended, which ends all pending lines.
        }
    }

    void Take(string line)
    {
        DriveAnswer answer;
        try
        {
            answer = DriveAnswer.Parse(line);
        }
        catch (Exception problem)
        {
            _breaches.Enqueue($"Not readable: {line} ({problem.Message})");
            return;
        }

        if (!Complete(answer)) _breaches.Enqueue($"Nobody waits for this: {line}");
    }

    bool Complete(DriveAnswer answer)
    {
        if (answer.Id is not { } id || !_pending.TryRemove(id, out var pending)) return false;
        var operation = new DriveOperation(id, pending.Client, pending.Request, answer);
        _history.Enqueue(operation);
        pending.Ended.TrySetResult(operation);
        return true;
    }

    void EndPending()
    {
        foreach (var (id, pending) in _pending)
        {
            if (_mayBeKilled)
            {
                Complete(new DriveAnswer(id, "unknown", null, null, null, "Its process ended.", pending.SentAt, Now));
                continue;
            }

            pending.Ended.TrySetException(new InvalidOperationException("hashmap drive has ended and never answered "
                + $"{pending.Request.ToJson(id)}. Its stderr: {string.Join(" | ", _process.Errors.Last(10))}"));
        }
    }

    // The clock of the answers: all processes of a machine share it.
    static long Now => (long)((Int128)Stopwatch.GetTimestamp() * 1_000_000_000 / Stopwatch.Frequency);

    sealed record Pending(DriveRequest Request, int Client)
    {
        public long SentAt { get; } = Now;

        public TaskCompletionSource<DriveOperation> Ended
            { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

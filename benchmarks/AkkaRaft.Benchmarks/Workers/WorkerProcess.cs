using System.Diagnostics;
using System.Text.Json;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Samples.ClusterLauncher.Processes;

namespace AkkaRaft.Benchmarks.Workers;

internal sealed class WorkerProcess : INodeProcess
{
    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    readonly ChildProcess _child;
    readonly SemaphoreSlim _turn = new(1);
    TaskCompletionSource<string> _answer = New();

    WorkerProcess(ProcessStartInfo start, string log)
    {
        _child = ChildProcess.Start(start, new OutputLog(log), input: true,
            onOutput: line => Volatile.Read(ref _answer).TrySetResult(line));
        _ = _child.Exited.ContinueWith(_ => Volatile.Read(ref _answer).TrySetException(new InvalidOperationException(
            $"The process of {string.Join(' ', start.ArgumentList)} has ended. Its last lines:{Environment.NewLine}{string.Join(Environment.NewLine, _child.Errors.Last(20))}")), TaskScheduler.Default);
    }

    public int Id => _child.Id;

    /// <summary>Waits until it serves. Its stderr goes to <paramref name="log"/>.</summary>
    public static async Task<WorkerProcess> Start(string log, IEnumerable<string> arguments,
        params IEnumerable<(string Name, string Value)> environment)
    {
        var start = ThisProgram.WithArguments(arguments);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        var worker = new WorkerProcess(start, log);
        try
        {
            var first = await worker._answer.Task.WaitAsync(s_patience);
            if (first != WorkerProgram.Ready)
                throw new InvalidOperationException($"A worker said \"{first}\" instead of that it serves.");
            return worker;
        }
        catch
        {
            await worker.DisposeAsync();
            throw;
        }
    }

    public async Task<LoadReport> Run(LoadRequest load) =>
        (await Ask(new WorkerRequest { Load = load }, load.WarmUp + load.Measured + s_patience)).Load!;

    public async Task<long> Run(Persisting.PersistOrder order) =>
        (await Ask(new WorkerRequest { Order = order }, s_patience)).Events;

    /// <returns>The CPU microseconds of a transaction on dictionaries.</returns>
    public async Task<double> RunFloor(TimeSpan time) =>
        (await Ask(new WorkerRequest { Floor = time }, time + s_patience)).FloorMicroseconds;

    public async Task<ProcessCost> Cost() => (await Ask(new WorkerRequest { Cost = true }, s_patience)).Cost!;

    public void Kill() => _child.Kill();

    public void Pause() => _child.Pause();

    public void Resume() => _child.Resume();

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _child.DisposeAsync();
        _turn.Dispose();
    }

    static TaskCompletionSource<string> New() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    async Task<WorkerAnswer> Ask(WorkerRequest request, TimeSpan patience)
    {
        await _turn.WaitAsync();
        try
        {
            var answer = New();
            Volatile.Write(ref _answer, answer);
            await _child.Input.WriteLineAsync(JsonSerializer.Serialize(request));
            await _child.Input.FlushAsync();
            return JsonSerializer.Deserialize<WorkerAnswer>(await answer.Task.WaitAsync(patience))!;
        }
        finally
        {
            _turn.Release();
        }
    }
}

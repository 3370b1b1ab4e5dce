using System.Diagnostics.CodeAnalysis;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.Simulation.Tests.Watching;

/// <summary>One enumeration of a watch in a simulated process.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The token has no timer.")]
internal sealed class Watcher<T>
{
    readonly SimulatedHost _host;
    readonly CancellationTokenSource _left = new();

    public Watcher(SimulatedHost host, RaftClient client, object query, TimeSpan readingTime)
    {
        _host = host;
        host.Kernel.RunAs(host, () => _ = Read(client.Watch<T>(query, _left.Token), readingTime));
    }

    public List<T> Answers { get; } = [];

    public Exception? Error { get; private set; }

    public void Leave() => _host.Kernel.RunAs(_host, _left.Cancel);

    [SuppressMessage("Design", "CA1031", Justification = "The test examines it.")]
    async Task Read(IAsyncEnumerable<T> answers, TimeSpan readingTime)
    {
        try
        {
            await foreach (var answer in answers)
            {
                Answers.Add(answer);
                await Task.Delay(readingTime, _host.Time);
            }
        }
        catch (Exception ended)
        {
            Error = ended;
        }
    }
}

using System.Globalization;
using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Samples.ClusterLauncher.Demo;

internal sealed class DemoWriter(ClusterClient client, AcknowledgedWrites book)
{
    const int Writers = 16;
    long _next;

    /// <summary>Writes this many keys, and retries each write that was definitely not applied.</summary>
    public Task Write(int count, Action written, CancellationToken cancellationToken)
    {
        var left = count;
        return Task.WhenAll(Enumerable.Range(0, Writers).Select(async _ =>
        {
            while (Interlocked.Decrement(ref left) >= 0)
            {
                while (!await WriteOne(null, cancellationToken)) cancellationToken.ThrowIfCancellationRequested();
                written();
            }
        }));
    }

    /// <summary>
    /// Writes until cancellation. Writes in flight then still complete, so that every outcome is recorded.
    /// </summary>
    public Task WriteUntilCanceled(Action<NodeId> acknowledged, CancellationToken cancellationToken) =>
        Task.WhenAll(Enumerable.Range(0, Writers).Select(async _ =>
        {
            while (!cancellationToken.IsCancellationRequested) await WriteOne(acknowledged, CancellationToken.None);
        }));

    // False if the write was definitely not applied.
    async Task<bool> WriteOne(Action<NodeId>? acknowledged, CancellationToken cancellationToken)
    {
        var number = Interlocked.Increment(ref _next).ToString(CultureInfo.InvariantCulture);
        var key = $"demo-{number}";
        try
        {
            var answerer = await client.Put(key, number, cancellationToken);
            book.Acknowledge(key, number);
            acknowledged?.Invoke(answerer);
            return true;
        }
        catch (RaftException ended)
        {
            if (ended.Outcome == RaftOutcome.Unknown) book.RecordUnknown(key, number);
            return ended.Outcome != RaftOutcome.NotApplied;
        }
    }
}

using System.Diagnostics;
using System.Globalization;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

/// <summary>Times its own synced writes, to distinguish stalls of a shared disk from those of the nodes.</summary>
internal sealed class DiskProbe : IAsyncDisposable
{
    const int Bytes = 4096;
    const int Blocks = 1024;
    static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(20);

    readonly FileStream _file;
    readonly CancellationTokenSource _end = new();
    readonly Task _probing;
    Latencies _seen = new();

    public DiskProbe(string folder)
    {
        _file = new FileStream(
            Path.Combine(folder, "disk-probe"), FileMode.Create, FileAccess.Write, FileShare.None, 0,
            FileOptions.DeleteOnClose);
        _probing = Probe();
    }

    /// <summary>Since the last call.</summary>
    public string Take()
    {
        var seen = Interlocked.Exchange(ref _seen, new Latencies());
        return string.Create(CultureInfo.InvariantCulture, $"the disk by itself: p50 {seen.Percentile(0.5):0.0} ms, p99 {seen.Percentile(0.99):0.0} ms, longest {seen.Percentile(1):0.0} ms");
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _end.CancelAsync();
        await _probing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _file.DisposeAsync();
        _end.Dispose();
    }

    async Task Probe()
    {
        var block = new byte[Bytes];
        for (var count = 0; ; count++)
        {
            await Task.Delay(s_pause, _end.Token);
            var begun = Stopwatch.GetTimestamp();
            _file.Position = count % Blocks * Bytes;
            _file.Write(block);
            _file.Flush(flushToDisk: true);
            Volatile.Read(ref _seen).Add(Stopwatch.GetElapsedTime(begun));
        }
    }
}

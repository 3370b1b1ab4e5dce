using System.Globalization;
using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Samples.ClusterLauncher.Measuring;

/// <summary>Different values of one size.</summary>
internal sealed class BigValues(int count, int valueBytes)
{
    const int Writers = 24;
    static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public int Count => count;

    public static string KeyOf(int number) => $"big-{number}";

    public string ValueOf(int number) =>
        $"\"{number.ToString("D10", CultureInfo.InvariantCulture).PadRight(valueBytes - 2, 'x')}\"";

    /// <summary>Writes the values in a range that excludes <paramref name="to"/>.</summary>
    public async Task Write(ClusterClient client, int from, int to, CancellationToken cancellationToken)
    {
        var next = from - 1;
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async _ =>
        {
            while (Interlocked.Increment(ref next) is var number && number < to)
                await WriteOne(client, number, cancellationToken);
        }));
    }

    // Safe to retry, because the value is the same.
    async Task WriteOne(ClusterClient client, int number, CancellationToken cancellationToken)
    {
        var value = ValueOf(number);
        for (var tries = 1; ; tries++)
        {
            try
            {
                await client.Put(KeyOf(number), value, cancellationToken);
                return;
            }
            catch (RaftException) when (tries < 100)
            {
                await Task.Delay(s_pause, cancellationToken);
            }
        }
    }
}

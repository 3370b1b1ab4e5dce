using HdrHistogram;
using HdrHistogram.Utilities;

namespace AkkaRaft.Benchmarks.Load;

/// <summary>Microseconds, exact to three digits.</summary>
internal static class Histograms
{
    /// <summary>Ten minutes; longer latencies count as that.</summary>
    public const long Highest = 600_000_000;

    public static LongConcurrentHistogram New() => new(1, Highest, 3);

    public static string Encode(HistogramBase histogram)
    {
        var buffer = ByteBuffer.Allocate(histogram.GetNeededByteBufferCapacity());
        var bytes = new byte[histogram.EncodeIntoCompressedByteBuffer(buffer)];
        buffer.Position = 0;
        for (var place = 0; place < bytes.Length; place++) bytes[place] = buffer.Get();
        return Convert.ToBase64String(bytes);
    }

    public static HistogramBase Decode(string text) =>
        HistogramEncoding.DecodeFromCompressedByteBuffer(ByteBuffer.Allocate(Convert.FromBase64String(text)), 1);

    /// <summary>Milliseconds.</summary>
    public static double Percentile(this HistogramBase histogram, double percent) =>
        histogram.TotalCount == 0 ? double.NaN : histogram.GetValueAtPercentile(percent) / 1000d;
}

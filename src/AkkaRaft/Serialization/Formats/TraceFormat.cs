using System.Diagnostics;

namespace AkkaRaft.Serialization;

/// <summary>Encodes the caller's span in a request: trace id, span id and flags, as in W3C Trace Context.</summary>
internal static class TraceFormat
{
    const int TraceId = 16;
    const int SpanId = 8;

    public const int Size = TraceId + SpanId + 1;

    public const int SizeAsField = Size + 2;

    public static void Write(ActivityContext span, Span<byte> target)
    {
        span.TraceId.CopyTo(target[..TraceId]);
        span.SpanId.CopyTo(target.Slice(TraceId, SpanId));
        target[^1] = (byte)span.TraceFlags;
    }

    /// <summary>Reads the span. A corrupt one counts as absent, so that no command fails because of it.</summary>
    public static ActivityContext Read(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Size) return default;
        var trace = ActivityTraceId.CreateFromBytes(bytes[..TraceId]);
        var span = ActivitySpanId.CreateFromBytes(bytes.Slice(TraceId, SpanId));
        return trace == default || span == default
            ? default
            : new ActivityContext(trace, span, (ActivityTraceFlags)bytes[^1], isRemote: true);
    }
}

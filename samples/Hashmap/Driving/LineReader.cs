using System.Buffers;
using System.IO.Pipelines;

namespace AkkaRaft.Samples.Hashmap.Driving;

/// <summary>
/// Reads lines as they arrive, on its own thread: a read of stdin blocks. UTF-16 with a byte order mark becomes UTF-8.
/// </summary>
public static class LineReader
{
    /// <summary>A longer line becomes null.</summary>
    public const int MaxLineBytes = 1024 * 1024;

    // Small, because what is buffered must still be run after the input has ended.
    const int ReadAhead = 8 * 1024;

    static ReadOnlySpan<byte> ByteOrderMark => [0xEF, 0xBB, 0xBF];

    /// <summary>The lines without their ends; null for one that is too long.</summary>
    public static async IAsyncEnumerable<byte[]?> Read(Stream stream)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: ReadAhead, resumeWriterThreshold: ReadAhead / 2,
            useSynchronizationContext: false));
        new Thread(() => Pump(stream, pipe.Writer)) { IsBackground = true, Name = "input" }.Start();

        var tooLong = false;
        while (true)
        {
            var read = await pipe.Reader.ReadAsync();
            var rest = read.Buffer;
            while (rest.PositionOf((byte)'\n') is { } end)
            {
                yield return Line(rest.Slice(0, end));
                rest = rest.Slice(rest.GetPosition(1, end));
            }

            if (read.IsCompleted)
            {
                // An empty file may still have a byte order mark.
                var last = Line(rest);
                if (last is not { Length: 0 }) yield return last;
                yield break;
            }

            if (rest.Length > MaxLineBytes)
            {
                tooLong = true;
                rest = rest.Slice(rest.End);
            }

            pipe.Reader.AdvanceTo(rest.Start, rest.End);
        }

        byte[]? Line(ReadOnlySequence<byte> bytes)
        {
            var line = tooLong || bytes.Length > MaxLineBytes ? null : bytes.ToArray();
            // Concatenated files may have a byte order mark at the start of any line.
            if (line is not null && line.AsSpan().StartsWith(ByteOrderMark)) line = line[ByteOrderMark.Length..];
            tooLong = false;
            return line;
        }
    }

    static void Pump(Stream stream, PipeWriter writer)
    {
        var source = new Utf8Source(stream);
        try
        {
            while (source.Read(writer.GetSpan(4096)) is > 0 and var count)
            {
                writer.Advance(count);
                writer.FlushAsync().AsTask().GetAwaiter().GetResult();
            }
        }
        catch (IOException)
        {
        }

        writer.Complete();
    }
}

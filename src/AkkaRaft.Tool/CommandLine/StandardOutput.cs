using System.Runtime.InteropServices;

namespace AkkaRaft.Tool;

/// <summary>
/// Writes results to stdout. .NET's own stream ignores a closed pipe, so a lost result would still exit with 0.
/// </summary>
public static partial class StandardOutput
{
    const int Descriptor = 1;
    const int Interrupted = 4;
    const int BadDescriptor = 9;
    const int TryAgain = 11;
    const short PollOut = 4;

    /// <summary>Why stdout is not writable, or null. Call it before making any change.</summary>
    public static string? Obstacle()
    {
        if (!OperatingSystem.IsLinux()) return null;
        // Writes no byte, but fails for a closed or read-only descriptor.
        return WriteTo(Descriptor, [], 0) < 0 && Marshal.GetLastPInvokeError() == BadDescriptor
            ? "stdout is closed, so the result cannot be written. Nothing was done."
            : null;
    }

    /// <summary>Opens stdout. The stream throws <see cref="IOException"/> when the reader has gone.</summary>
    public static Stream Open() => OperatingSystem.IsLinux() ? new Output() : Console.OpenStandardOutput();

    /// <summary>Writes a line. Control characters other than tabs and line breaks become escapes.</summary>
    /// <param name="line">Without its line break.</param>
    /// <param name="code">The exit code for success.</param>
    /// <returns><paramref name="code"/>, or <see cref="ExitCodes.Failure"/> with a message on stderr.</returns>
    public static int WriteLine(string line, int code)
    {
        try
        {
            using var writer = new StreamWriter(Open());
            writer.WriteLine(PrintedText.Lines(line));
            writer.Flush();
            return code;
        }
        catch (IOException broken)
        {
            return ExitCodes.Report(ExitCodes.Failure,
                $"The operation was done, but its result cannot be written: {broken.Message}");
        }
    }

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteTo(int descriptor, ReadOnlySpan<byte> bytes, nuint count);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollFd file, nuint count, int timeoutMilliseconds);

    [StructLayout(LayoutKind.Sequential)]
    struct PollFd
    {
        public int Fd;
        public short Asked;
        public short Returned;
    }

    sealed class Output : Stream
    {
        public override bool CanRead => false;

        public override bool CanSeek => false;

        public override bool CanWrite => true;

        public override long Length => throw new NotSupportedException();

        public override long Position
        {
            get => throw new NotSupportedException();
            set => throw new NotSupportedException();
        }

        public override void Write(ReadOnlySpan<byte> buffer)
        {
            while (buffer.Length > 0)
            {
                var count = WriteTo(Descriptor, buffer, (nuint)buffer.Length);
                if (count >= 0)
                {
                    buffer = buffer[(int)count..];
                    continue;
                }

                switch (Marshal.GetLastPInvokeError())
                {
                    case Interrupted:
                        break;
                    case TryAgain:
                        // Another process has made the shared terminal non-blocking.
                        var output = new PollFd { Fd = Descriptor, Asked = PollOut };
                        _ = Poll(ref output, 1, -1);
                        break;
                    case var error:
                        throw new IOException($"{Marshal.GetPInvokeErrorMessage(error)}.");
                }
            }
        }

        public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

        public override void Flush()
        {
        }

        public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}

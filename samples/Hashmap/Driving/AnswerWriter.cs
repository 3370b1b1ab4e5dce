using System.Threading.Channels;

namespace AkkaRaft.Samples.Hashmap.Driving;

/// <summary>
/// Writes drive's answers through a bounded queue, so a slow reader applies backpressure without blocking threads.
/// </summary>
public sealed class AnswerWriter
{
    readonly Channel<DriveAnswer> _answers = Channel.CreateBounded<DriveAnswer>(new BoundedChannelOptions(1024)
        { SingleReader = true });
    long _written;

    /// <summary>Starts to write to the stream.</summary>
    public AnswerWriter(Stream stream)
    {
        ArgumentNullException.ThrowIfNull(stream);
        Writing = Task.Run(() => WriteAll(stream));
    }

    /// <summary>Completes when all is written; fails when the reader has gone.</summary>
    public Task Writing { get; }

    /// <summary>The number of written answers.</summary>
    public long Written => Volatile.Read(ref _written);

    /// <summary>Whether the reader has gone.</summary>
    public bool IsBroken => Writing.IsFaulted;

    /// <summary>Queues an answer.</summary>
    /// <exception cref="IOException">The reader has gone.</exception>
    public async Task Write(DriveAnswer answer)
    {
        try
        {
            await _answers.Writer.WriteAsync(answer);
        }
        catch (ChannelClosedException closed)
        {
            throw new IOException("The output is closed.", closed.InnerException);
        }
    }

    /// <summary>Completes when all queued answers are written.</summary>
    public Task Finish()
    {
        _answers.Writer.TryComplete();
        return Writing;
    }

    async Task WriteAll(Stream stream)
    {
        try
        {
            await foreach (var answer in _answers.Reader.ReadAllAsync())
            {
                await stream.WriteAsync(answer.ToLine());
                await stream.FlushAsync();
                Interlocked.Increment(ref _written);
            }
        }
        catch (IOException broken)
        {
            _answers.Writer.TryComplete(broken);
            throw;
        }
    }
}

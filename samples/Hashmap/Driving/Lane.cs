using System.Threading.Channels;

namespace AkkaRaft.Samples.Hashmap.Driving;

/// <summary>The lines of one client, in order.</summary>
internal sealed class Lane
{
    readonly Channel<DriveLine> _lines = Channel.CreateUnbounded<DriveLine>();
    readonly SemaphoreSlim _taken = new(0, 1);

    public int Waiting => _lines.Reader.Count;

    public void Add(DriveLine line) => _lines.Writer.TryWrite(line);

    public void Close() => _lines.Writer.TryComplete();

    /// <summary>Waits until a line is taken, or for the limit.</summary>
    public Task WaitForSpace(TimeSpan limit) => _taken.WaitAsync(limit);

    public async IAsyncEnumerable<DriveLine> Take()
    {
        await foreach (var line in _lines.Reader.ReadAllAsync())
        {
            if (_taken.CurrentCount == 0) _taken.Release();
            yield return line;
        }
    }
}

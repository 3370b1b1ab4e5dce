using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Machine;

/// <summary>State that the operations of one command share while the state machine applies it.</summary>
internal sealed class CommandScope(long lastOffset)
{
    readonly ByteWriter _row = new(512);

    public long LastOffset { get; private set; } = lastOffset;

    /// <summary>The ids and tags that have new events.</summary>
    public WrittenNames Written { get; } = new();

    /// <summary>The bytes of events that the command may still read in order to remove them.</summary>
    public long PurgeBudget { get; set; } = 2 * 1024 * 1024;

    /// <summary>An empty buffer for the next row. A table copies what it is given.</summary>
    public ByteWriter NewRow() => _row.Clear();

    public long NextOffset() => ++LastOffset;
}

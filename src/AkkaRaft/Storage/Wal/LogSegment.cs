namespace AkkaRaft.Storage;

/// <summary>A file of the log.</summary>
internal sealed class LogSegment(int number, IDiskFile file, int bytes)
{
    int _users = 1;

    public int Number => number;

    public IDiskFile File => file;

    public int Bytes => bytes;

    /// <summary>Where the next batch begins.</summary>
    public int End { get; set; } = SegmentLayout.Block;

    /// <summary>Bytes of events here that are not deleted.</summary>
    public long Live { get; set; }

    /// <summary>It is damaged, and an operator may want to see how: it is never deleted.</summary>
    public bool IsKept { get; set; }

    /// <summary>Somebody else has deleted the file. It can be read until it is closed.</summary>
    public bool IsDeleted { get; set; }

    public string Name => SegmentLayout.NameOf(number);

    /// <summary>Keeps the file open for a reader, also when the log has deleted it. False if it is closed.</summary>
    public bool TryHold()
    {
        while (Volatile.Read(ref _users) is var users and > 0)
        {
            if (Interlocked.CompareExchange(ref _users, users + 1, users) == users) return true;
        }

        return false;
    }

    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0) file.Dispose();
    }
}

/// <summary>Where an event stands.</summary>
internal readonly record struct EventLocation(long Sequence, LogSegment Segment, int Offset, int Length)
{
    /// <summary>Reads the event's record into a buffer that is large enough; false if it is corrupt.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool TryRead(Span<byte> buffer, out LogRecord record) =>
        LogRecord.TryRead(buffer[..Segment.File.Read(buffer[..Length], Offset)], out record);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Segment.Name} at byte {Offset}");
}

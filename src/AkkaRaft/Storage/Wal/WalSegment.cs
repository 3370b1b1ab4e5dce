namespace AkkaRaft.Storage;

/// <summary>One file of the WAL.</summary>
internal sealed class WalSegment(int number, IDiskFile file, int bytes)
{
    int _users = 1;

    public int Number => number;

    public IDiskFile File => file;

    public int Bytes => bytes;

    /// <summary>Where the next batch begins.</summary>
    public int End { get; set; } = SegmentLayout.Block;

    /// <summary>How many batches this process has written to it.</summary>
    public int Batches { get; set; }

    /// <summary>Bytes of events here that are not deleted.</summary>
    public long Live { get; set; }

    /// <summary>Whether the file is corrupt, and so is never deleted: an operator can examine it.</summary>
    public bool IsKept { get; set; }

    /// <summary>Whether another program has deleted the file. It stays readable until it is closed.</summary>
    public bool IsDeleted { get; set; }

    /// <summary>Whether a purge needs the file gone.</summary>
    public bool IsRetired { get; set; }

    /// <summary>Whether it gets no more writes, and its events move to a new segment at once.</summary>
    public bool MustBeLeft => IsDeleted || IsRetired;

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

/// <summary>The location of an event's record in the WAL.</summary>
internal readonly record struct EventLocation(long Sequence, WalSegment Segment, int Offset, int Length)
{
    /// <summary>Reads the event's record into a buffer that is large enough; false if it is corrupt.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool TryRead(Span<byte> buffer, out WalRecord record) =>
        WalRecord.TryRead(buffer[..Segment.File.Read(buffer[..Length], Offset)], out record);

    public bool TryRead(out WalRecord record) => TryRead(new byte[Length], out record);

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Segment.Name} at byte {Offset}");
}

namespace AkkaRaft.Storage;

/// <summary>
/// Builds a new file of tables from the bytes of a snapshot, of which at most <paramref name="ahead"/> wait for it.
/// </summary>
internal sealed class ImportWriter(int slot, int ahead, TableFile file, TableSlots slots) : ISlotWriter
{
    readonly SnapshotSplitter _splitter = new();
    readonly Queue<(long UpTo, Action<Exception?> Done)> _waiting = new();
    List<ReadOnlyMemory<byte>> _unwritten = [];
    TableVersion? _version;
    Action<Exception?>? _whole;
    Exception? _failure;
    long _stored;
    bool _isWriting;
    bool _isOver;

    public int Slot => slot;

    public long Length { get; private set; }

    /// <summary>Known at the end.</summary>
    public ulong Checksum => _version?.Checksum ?? 0;

    public long Taken => Math.Min(Length, _stored + ahead);

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        if (_isOver) return;
        Length += bytes.Length;
        _unwritten.Add(bytes);
        if (isLast) _whole = done;
        else _waiting.Enqueue((Length, done));
        Advance();
    }

    public void End() => _isOver = true;

    public SnapshotSlot ToSlot(SnapshotMeta mark)
    {
        var version = _version! with { Index = mark.Last.Index.Value };
        slots.OnWritten(slot, version);
        return version.ToSlot(slot, mark);
    }

    void Advance()
    {
        if (_failure is not null)
        {
            if ((_waiting.TryDequeue(out var first) ? first.Done : _whole) is not { } done) return;
            End();
            done(_failure);
            return;
        }

        if (!_isWriting && _unwritten.Count > 0) Write();
        while (!_isOver && _waiting.TryPeek(out var next) && next.UpTo <= Taken) _waiting.Dequeue().Done(null);
    }

    // One transaction takes all that has arrived during the one before.
    void Write()
    {
        var (pieces, upTo, whole) = (_unwritten, Length, _whole);
        (_unwritten, _isWriting) = ([], true);
        slots.Disk.Run(answer => file.Write(0, pieces.SelectMany(_splitter.Split),
            () => whole is null ? null : slots.HeadOf(_version = new TableVersion(file, 0, _splitter.End()), null),
            answer), failure =>
        {
            (_isWriting, _failure) = (false, failure);
            if (failure is null) _stored = upTo;
            if (!_isOver) Advance();
            if (!_isOver && failure is null) whole?.Invoke(null);
        });
    }
}

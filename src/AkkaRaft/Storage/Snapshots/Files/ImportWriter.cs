namespace AkkaRaft.Storage;

/// <summary>Writes an incoming snapshot that has tables into a new <see cref="TableFile"/>, row by row.</summary>
internal sealed class ImportWriter(
    TableFile file, string owner, DiskIoQueue disk, int maxUnsynced, Action<int, TableVersion> onWritten) : ISlotWriter
{
    readonly SnapshotSplitter _splitter = new();
    readonly Queue<(long UpTo, Action<Exception?> Done)> _waiting = new();
    List<ReadOnlyMemory<byte>> _unwritten = [];
    TableVersion? _version;
    Action<Exception?>? _lastDone;   // the callback of the last bytes
    Exception? _failure;
    long _stored;
    bool _isWriting;
    bool _isEnded;

    public long Length { get; private set; }

    /// <summary>The snapshot's checksum; 0 until the last write.</summary>
    public ulong Checksum => _version?.Checksum ?? 0;

    public long Accepted => Math.Min(Length, _stored + maxUnsynced);

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        if (_isEnded) return;
        Length += bytes.Length;
        _unwritten.Add(bytes);
        if (isLast) _lastDone = done;
        else _waiting.Enqueue((Length, done));
        Advance();
    }

    public void End() => _isEnded = true;

    public SnapshotSlot ToSlot(int slot, SnapshotMeta meta)
    {
        var version = _version! with { Index = meta.Last.Index.Value };
        onWritten(slot, version);
        return version.ToSlot(slot, meta);
    }

    void Advance()
    {
        if (_failure is not null)
        {
            if ((_waiting.TryDequeue(out var first) ? first.Done : _lastDone) is not { } done) return;
            End();
            done(_failure);
            return;
        }

        if (!_isWriting && _unwritten.Count > 0) Write();
        while (!_isEnded && _waiting.TryPeek(out var next) && next.UpTo <= Accepted) _waiting.Dequeue().Done(null);
    }

    // One transaction writes everything that arrived during the previous one.
    void Write()
    {
        var (pieces, upTo, lastDone) = (_unwritten, Length, _lastDone);
        (_unwritten, _isWriting) = ([], true);
        disk.Run(answer => file.Write(0, pieces.SelectMany(_splitter.Split),
            () => lastDone is null ? null : (_version = new TableVersion(file, 0, _splitter.End())).ToHead(owner, null),
            answer), failure =>
        {
            (_isWriting, _failure) = (false, failure);
            if (failure is null) _stored = upTo;
            if (!_isEnded) Advance();
            if (!_isEnded && failure is null) lastDone?.Invoke(null);
        });
    }
}

using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>
/// Writes a snapshot to a plain file as it arrives. It syncs in increments, because one large sync would stall the
/// log's syncs.
/// </summary>
internal sealed class FileWriter : ISlotWriter
{
    const int RecentBytes = 4 * 1024 * 1024;

    readonly DiskRunner _disk;
    readonly SnapshotBlocks _blocks;
    readonly int _maxUnsynced;
    readonly int _pieceBytes;
    readonly SnapshotChecksum _checksum = new();
    readonly Crc32 _block = new();
    readonly byte[] _page = new byte[SnapshotBlocks.PageBytes];

    // Bytes that wait for the file's creation, and callbacks that wait for a sync (backpressure).
    readonly Queue<(ReadOnlyMemory<byte> Bytes, bool IsLast, Action<Exception?> Done)> _unwritten = new();
    readonly Queue<(long UpTo, Action<Exception?> Done)> _unsynced = new();

    readonly RecentPieces _recent;
    IDiskFile? _file;
    byte[]? _readBack;
    Exception? _failure;
    Action<Exception?>? _lastDone;   // the callback of the last bytes
    long _written;
    long _synced;
    bool _isSyncing;
    bool _isEnded;

    public FileWriter(IDiskFolder folder, string name, DiskRunner disk, SnapshotOptions options, int maxUnsynced)
    {
        (_disk, _maxUnsynced, _pieceBytes) = (disk, maxUnsynced, options.RowBytes);
        _blocks = new SnapshotBlocks(options.BlockBytes);
        _recent = new RecentPieces(maxUnsynced > 0 ? RecentBytes : 0);
        IDiskFile? created = null;
        disk(answer => folder.Create(name, 0, default, (file, failure) =>
        {
            created = file;
            answer(failure);
        }), failure => OnCreated(created, failure));
    }

    public long Length { get; private set; }

    public ulong Checksum => _checksum.Value;

    public long Accepted => Math.Min(_written, _synced + _maxUnsynced);

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        if (_isEnded) return;
        Length += bytes.Length;
        _unwritten.Enqueue((bytes, isLast, done));
        if (_failure is { } known) Fail(known);
        else Write();
    }

    public void End()
    {
        _isEnded = true;
        // A sync in flight closes the file when it ends.
        if (!_isSyncing) _file?.Dispose();
    }

    public SnapshotSlot ToSlot(int slot, SnapshotMeta meta) => new(slot, new StoredSnapshot(meta, Length, Checksum),
        (int)((Length - 1) / _blocks.Bytes) + 1, _blocks.Bytes);

    public IReadOnlyList<ReadOnlyMemory<byte>> ReadBack(long offset)
    {
        if (_written - offset < (_lastDone is null ? _pieceBytes / 4 : 1) || _isEnded) return [];
        if (_recent.From(offset) is { Count: > 0 } recent) return recent;
        var length = (int)Math.Min(Math.Min(_written - offset, _pieceBytes), _blocks.ContiguousFrom(offset));
        _readBack ??= GC.AllocateUninitializedArray<byte>(_pieceBytes);
        // The blocks are not verified here: the state machine verifies the checksum of the entire snapshot.
        return [_readBack.AsMemory(0, _file!.Read(_readBack.AsSpan(0, length), _blocks.PositionOf(offset)))];
    }

    void OnCreated(IDiskFile? file, Exception? failure)
    {
        _file = file;
        if (_isEnded) file?.Dispose();
        else if (failure is not null) Fail(failure);
        else Write();
    }

    void Write()
    {
        while (_file is not null && !_isEnded && _unwritten.TryDequeue(out var part))
        {
            try
            {
                _recent.Add(_written, part.Bytes);
                Append(part.Bytes.Span);
                if (part.IsLast) EndPages();
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                _unsynced.Enqueue((_written, part.Done));
                Fail(failure);
                return;
            }

            if (part.IsLast) _lastDone = part.Done;
            else if (_unsynced.Count > 0 || _written - _synced > _maxUnsynced) _unsynced.Enqueue((_written, part.Done));
            else part.Done(null);
        }

        Sync();
    }

    void Append(ReadOnlySpan<byte> bytes)
    {
        _checksum.Append(bytes);
        while (!bytes.IsEmpty)
        {
            var part = bytes[..(int)Math.Min(bytes.Length, _blocks.ContiguousFrom(_written))];
            _file!.Write(part, _blocks.PositionOf(_written));
            bytes = bytes[part.Length..];
            while (!part.IsEmpty)
            {
                var taken = Math.Min(part.Length, _blocks.Bytes - (int)(_written % _blocks.Bytes));
                _block.Append(part[..taken]);
                part = part[taken..];
                _written += taken;
                if (_written % _blocks.Bytes == 0) EndBlock();
            }

            if (_written % _blocks.GroupBytes == 0) WritePage();
        }
    }

    void EndPages()
    {
        if (_written % _blocks.Bytes != 0) EndBlock();
        if (_written % _blocks.GroupBytes != 0) WritePage();
    }

    void EndBlock()
    {
        _blocks.SetChecksum(_page, _written - 1, _block.GetCurrentHashAsUInt32());
        _block.Reset();
    }

    void WritePage()
    {
        _file!.Write(_page, _blocks.PageOf((_written - 1) / _blocks.GroupBytes));
        Array.Clear(_page);
    }

    void Sync()
    {
        var isDue = _lastDone is not null || _unsynced.Count > 0
            || (_maxUnsynced > 0 && _written - _synced >= _maxUnsynced / 2);
        if (!isDue || _isSyncing || _isEnded) return;
        _isSyncing = true;
        var (upTo, lastDone) = (_written, _lastDone);
        _disk(answer =>
        {
            if (_file!.Sync(later => answer(later.Failure)) is { } now) answer(now.Failure);
        }, failure =>
        {
            _isSyncing = false;
            if (_isEnded) _file!.Dispose();
            else if (failure is not null) Fail(failure);
            else OnSynced(upTo, lastDone);
        });
    }

    void OnSynced(long upTo, Action<Exception?>? lastDone)
    {
        _synced = upTo;
        while (!_isEnded && _unsynced.TryPeek(out var first) && first.UpTo - _synced <= _maxUnsynced)
        {
            _unsynced.Dequeue();
            first.Done(null);
        }

        if (lastDone is null)
        {
            Sync();
            return;
        }

        _lastDone = null;
        lastDone(null);
    }

    /// <summary>Reports the failure to the oldest pending callback, or else to the next <see cref="Add"/>.</summary>
    void Fail(Exception failure)
    {
        _failure = failure;
        var done = _unsynced.TryDequeue(out var written) ? written.Done
            : _lastDone ?? (_unwritten.TryDequeue(out var next) ? next.Done : null);
        if (done is null) return;
        End();
        done(failure);
    }
}

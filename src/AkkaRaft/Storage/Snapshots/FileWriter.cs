using System.IO.Hashing;

namespace AkkaRaft.Storage;

/// <summary>
/// Writes a snapshot into its file while it comes, and syncs it in pieces: one sync of all would hold up the log's.
/// </summary>
internal sealed class FileWriter : ISlotWriter
{
    const int RecentBytes = 4 * 1024 * 1024;

    readonly IDiskIoQueue _disk;
    readonly SnapshotBlocks _blocks;
    readonly int _ahead;
    readonly int _pieceBytes;
    readonly SnapshotChecksum _checksum = new();
    readonly Crc32 _block = new();
    readonly byte[] _page = new byte[SnapshotBlocks.PageBytes];

    // Until the file is there; until the disk has enough.
    readonly Queue<(ReadOnlyMemory<byte> Bytes, bool IsLast, Action<Exception?> Done)> _unwritten = new();
    readonly Queue<(long UpTo, Action<Exception?> Done)> _unsynced = new();

    IDiskFile? _file;
    readonly RecentPieces _recent;
    byte[]? _readBack;
    Exception? _failure;
    Action<Exception?>? _whole;
    long _written;
    long _synced;
    bool _isSyncing;
    bool _isOver;

    /// <summary>At most <paramref name="ahead"/> bytes wait for the disk.</summary>
    public FileWriter(IDiskFolder folder, string name, int slot, IDiskIoQueue disk, SnapshotOptions options, int ahead)
    {
        (_disk, Slot, _ahead, _pieceBytes) = (disk, slot, ahead, options.RowBytes);
        _blocks = new SnapshotBlocks(options.BlockBytes);
        _recent = new RecentPieces(ahead > 0 ? RecentBytes : 0);
        IDiskFile? made = null;
        disk.Run(answer => folder.Create(name, 0, default, (file, failure) =>
        {
            made = file;
            answer(failure);
        }), failure => OnCreated(made, failure));
    }

    public int Slot { get; }

    public long Length { get; private set; }

    public ulong Checksum => _checksum.Value;

    public long Taken => Math.Min(_written, _synced + _ahead);

    public void Add(ReadOnlyMemory<byte> bytes, bool isLast, Action<Exception?> done)
    {
        if (_isOver) return;
        Length += bytes.Length;
        _unwritten.Enqueue((bytes, isLast, done));
        if (_failure is { } known) Fail(known);
        else Write();
    }

    public void End()
    {
        _isOver = true;
        // A sync may still need it.
        if (!_isSyncing) _file?.Dispose();
    }

    public SnapshotSlot ToSlot(SnapshotMeta mark) => new(Slot, new StoredSnapshot(mark, Length, Checksum),
        (int)((Length - 1) / _blocks.Bytes) + 1, _blocks.Bytes);

    public IReadOnlyList<ReadOnlyMemory<byte>> ReadBack(long offset)
    {
        if (_written - offset < (_whole is null ? _pieceBytes / 4 : 1) || _isOver) return [];
        if (_recent.From(offset) is { Count: > 0 } recent) return recent;
        var length = (int)Math.Min(Math.Min(_written - offset, _pieceBytes), _blocks.Together(offset));
        _readBack ??= GC.AllocateUninitializedArray<byte>(_pieceBytes);
        // The reader compares the checksum of all.
        return [_readBack.AsMemory(0, _file!.Read(_readBack.AsSpan(0, length), _blocks.PlaceOf(offset)))];
    }

    void OnCreated(IDiskFile? file, Exception? failure)
    {
        _file = file;
        if (_isOver) file?.Dispose();
        else if (failure is not null) Fail(failure);
        else Write();
    }

    void Write()
    {
        while (_file is not null && !_isOver && _unwritten.TryDequeue(out var part))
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

            if (part.IsLast) _whole = part.Done;
            else if (_unsynced.Count > 0 || _written - _synced > _ahead) _unsynced.Enqueue((_written, part.Done));
            else part.Done(null);
        }

        Sync();
    }

    void Append(ReadOnlySpan<byte> bytes)
    {
        _checksum.Append(bytes);
        while (!bytes.IsEmpty)
        {
            var part = bytes[..(int)Math.Min(bytes.Length, _blocks.Together(_written))];
            _file!.Write(part, _blocks.PlaceOf(_written));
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
        _blocks.Note(_page, _written - 1, _block.GetCurrentHashAsUInt32());
        _block.Reset();
    }

    void WritePage()
    {
        _file!.Write(_page, _blocks.PageOf((_written - 1) / _blocks.GroupBytes));
        Array.Clear(_page);
    }

    void Sync()
    {
        var isDue = _whole is not null || _unsynced.Count > 0 || (_ahead > 0 && _written - _synced >= _ahead / 2);
        if (!isDue || _isSyncing || _isOver) return;
        _isSyncing = true;
        var (upTo, whole) = (_written, _whole);
        _disk.Run(answer =>
        {
            if (_file!.Sync(later => answer(later.Failure)) is { } now) answer(now.Failure);
        }, failure =>
        {
            _isSyncing = false;
            if (_isOver) _file!.Dispose();
            else if (failure is not null) Fail(failure);
            else OnSynced(upTo, whole);
        });
    }

    void OnSynced(long upTo, Action<Exception?>? whole)
    {
        _synced = upTo;
        while (!_isOver && _unsynced.TryPeek(out var first) && first.UpTo - _synced <= _ahead)
        {
            _unsynced.Dequeue();
            first.Done(null);
        }

        if (whole is null)
        {
            Sync();
            return;
        }

        _whole = null;
        whole(null);
    }

    /// <summary>Whoever waits longest hears of it, or who comes next.</summary>
    void Fail(Exception failure)
    {
        _failure = failure;
        var done = _unsynced.TryDequeue(out var written) ? written.Done
            : _whole ?? (_unwritten.TryDequeue(out var next) ? next.Done : null);
        if (done is null) return;
        End();
        done(failure);
    }
}

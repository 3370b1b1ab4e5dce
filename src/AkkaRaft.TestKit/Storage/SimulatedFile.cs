using AkkaRaft.Storage;

namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// A file whose writes stay in memory until a sync. For each sector it knows what the disk may still have instead.
/// </summary>
internal sealed class SimulatedFile(SimulatedFolder folder, int length)
{
    public const int SectorBytes = 512;

    readonly List<int> _order = [];

    readonly HashSet<int> _unreadableBlocks = [];

    byte[] _bytes = new byte[length];

    // What the disk has of sectors that were written since the last sync, while a sync is in flight, and of those that
    // a failed sync has left: no later sync writes them.
    Dictionary<int, byte[]> _written = [];
    Dictionary<int, byte[]> _syncing = [];
    readonly Dictionary<int, byte[]> _lost = [];

    public int Length => _bytes.Length;

    /// <summary>Where the last write began.</summary>
    public long LastWrite { get; private set; }

    /// <summary>Whether a power cut would keep all of it.</summary>
    public bool IsDurable => _written.Count + _syncing.Count + _lost.Count == 0;

    public bool IsCorrupt { get; private set; }

    public ReadOnlySpan<byte> Bytes => _bytes;

    /// <summary>Corrupts a block; the caller handles deletion. A bit is flipped among the bytes in use.</summary>
    public void Corrupt(int block, Corruption how, SimulationRandom random)
    {
        IsCorrupt = true;
        var start = block * SegmentLayout.Block;
        var bytes = _bytes.AsSpan(start, Math.Min(SegmentLayout.Block, _bytes.Length - start));
        switch (how)
        {
            case Corruption.FlippedBit when !bytes.IsEmpty:
                var last = bytes.LastIndexOfAnyExcept((byte)0);
                bytes[random.Between(0, last < 0 ? bytes.Length - 1 : last)] ^= (byte)(1 << random.Between(0, 7));
                break;
            case Corruption.Noise:
                foreach (ref var octet in bytes) octet = (byte)random.Bits();
                break;
            case Corruption.ReadError:
                _unreadableBlocks.Add(block);
                break;
            case Corruption.Zeros:
                bytes.Clear();
                break;
            case Corruption.Truncation:
                Array.Resize(ref _bytes, start);
                break;
        }
    }

    /// <summary>Flips the lowest bit of a byte.</summary>
    public void Flip(long offset)
    {
        IsCorrupt = true;
        _bytes[offset] ^= 1;
    }

    public int Read(Span<byte> target, long offset)
    {
        var count = (int)Math.Clamp(_bytes.Length - offset, 0, target.Length);
        _bytes.AsSpan((int)Math.Min(offset, _bytes.Length), count).CopyTo(target);
        return count;
    }

    public void Write(ReadOnlySpan<byte> bytes, long offset)
    {
        if (bytes.IsEmpty) return;
        if (offset + bytes.Length > _bytes.Length) Array.Resize(ref _bytes, (int)offset + bytes.Length);
        for (var sector = (int)(offset / SectorBytes); sector * SectorBytes < offset + bytes.Length; sector++)
        {
            if (!_written.ContainsKey(sector)) _written.Add(sector, Sector(sector).ToArray());
        }

        bytes.CopyTo(_bytes.AsSpan((int)offset));
        var count = bytes.Length;
        if (_unreadableBlocks.Count > 0) _unreadableBlocks.RemoveWhere(block => Touches(block, offset, count));
    }

    /// <summary>Writes at the beginning of the file, and syncs at once.</summary>
    public void WriteDurably(ReadOnlySpan<byte> bytes)
    {
        Write(bytes, 0);
        BeginSync();
        EndSync(isDurable: true);
    }

    static bool Touches(int block, long offset, int count) =>
        offset < (block + 1L) * SegmentLayout.Block && offset + count > (long)block * SegmentLayout.Block;

    /// <summary>Starts a sync of all writes so far; <see cref="EndSync"/> completes or fails it.</summary>
    public void BeginSync()
    {
        Invariant.Holds(_syncing.Count == 0);
        (_syncing, _written) = (_written, _syncing);
    }

    public void EndSync(bool isDurable)
    {
        foreach (var (sector, before) in _syncing)
        {
            if (isDurable) _lost.Remove(sector);
            else _lost.TryAdd(sector, before);
        }

        _syncing.Clear();
    }

    /// <summary>A power cut: keeps a random part of the unsynced writes. False if there were none.</summary>
    public bool Cut(SimulationRandom random)
    {
        if (IsDurable) return false;
        Revert(_written, random);
        Revert(_syncing, random);
        Revert(_lost, random);
        return true;
    }

    // In order: the random numbers must be the same in each process.
    void Revert(Dictionary<int, byte[]> sectors, SimulationRandom random)
    {
        if (sectors.Count == 0) return;
        _order.AddRange(sectors.Keys);
        _order.Sort();
        var kept = random.Fraction();
        foreach (var sector in _order)
        {
            if (!random.Chance(kept)) sectors[sector].CopyTo(Sector(sector));
        }

        _order.Clear();
        sectors.Clear();
    }

    Span<byte> Sector(int sector) =>
        _bytes.AsSpan(sector * SectorBytes, Math.Min(SectorBytes, _bytes.Length - (sector * SectorBytes)));

    /// <summary>The file as one process has it open. The handle ends with the process.</summary>
    internal sealed class Handle(SimulatedFile file) : IDiskFile
    {
        readonly int _incarnation = file.Folder.Incarnation;
        bool _isClosed;

        public long Length => file.Length;

        public int Read(Span<byte> target, long offset)
        {
            ObjectDisposedException.ThrowIf(_isClosed, this);
            file.Folder.MayFailToRead();
            foreach (var block in file._unreadableBlocks)
            {
                if (!Touches(block, offset, target.Length)) continue;
                file.Folder.Counters.ReadErrors++;
                throw new ReadErrorException($"The simulated disk failed to read a file of {file.Folder.Path}.");
            }

            return file.Read(target, offset);
        }

        public void Write(ReadOnlySpan<byte> bytes, long offset)
        {
            if (_incarnation != file.Folder.Incarnation) return;
            if (file.Folder.Fails())
            {
                file.Write(bytes[..file.Folder.StoredOfFailed(bytes.Length)], offset);
                throw new IOException("The simulated disk failed to write.");
            }

            file.Write(bytes, offset);
            file.LastWrite = offset;
        }

        public SyncResult? Sync(Action<SyncResult> later)
        {
            if (_incarnation != file.Folder.Incarnation) return null;
            file.Folder.Counters.Writes++;
            file.BeginSync();
            file.Folder.Run(() =>
            {
                var fails = file.Folder.Fails();
                file.EndSync(!fails);
                if (!fails) file.Folder.Synced(file);
                later(new SyncResult(fails ? new IOException("The simulated disk failed to sync.") : null));
            });
            return null;
        }

        public void Dispose() => _isClosed = true;
    }

    SimulatedFolder Folder => folder;
}

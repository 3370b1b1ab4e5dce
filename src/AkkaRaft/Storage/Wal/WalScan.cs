namespace AkkaRaft.Storage;

/// <summary>
/// Reads a WAL as a crash or a power failure left it. It holds a stream of events per journal, written in batches of
/// one sync each. Only the last batch can be torn; it was never acknowledged, and is dropped entirely
/// (<see cref="WalTail" />). Anything else that is unreadable was once stored, and is corrupt.
/// </summary>
internal sealed class WalScan
{
    /// <summary>Each batch repeats the state of the streams that this many preceding batches wrote to.</summary>
    public const int RecentBatches = 16;

    const int MaxReported = 4;

    readonly IDiskFolder _folder;
    readonly List<WalSegment> _segments = [];
    readonly List<string> _unused = [];

    // Files that have data, but no valid batch head.
    readonly List<string> _headless = [];

    readonly List<string> _corruptions = [];

    // Unreadable blocks. They are corrupt, and not torn, if a later batch follows in the same file.
    readonly List<(int From, int To)> _unreadable = [];

    // The groups that the newest checkpoint omits. They were removed, so earlier files have only part of their data.
    readonly HashSet<ulong> _unnamed = [];

    // Corrupt ends of files. Their intact records count, unless a later batch supersedes them.
    readonly List<(WalSegment Segment, int At, byte[] Bytes)> _tails = [];

    readonly List<(EventStream Stream, EventLocation Location)> _lastEvents = [];

    byte[] _bytes = [];
    int _lastStored;
    bool _isFirstBatchUnreadable;
    bool _knowsAllStreams = true;

    // Where events may have been lost since the last intact batch. Only a later intact batch can tell which ones.
    string? _unaccounted;

    WalScan(IDiskFolder folder) => _folder = folder;

    /// <summary>The segment files that have batches, oldest first.</summary>
    public IReadOnlyList<WalSegment> Segments => _segments;

    /// <summary>Files without any batch, which can be deleted.</summary>
    public IReadOnlyList<string> Unused => _unused;

    public WalContents Contents { get; } = new();

    /// <summary>The WAL's random id; 0 if there is no WAL.</summary>
    public ulong WalId { get; private set; }

    /// <summary>The highest number of a file.</summary>
    public int LastFile { get; private set; }

    /// <summary>The highest number of a batch, torn ones included.</summary>
    public long LastNumber { get; private set; }

    /// <summary>Whether any batch was stored.</summary>
    public bool HasBatches => _lastStored > 0;

    /// <summary>Whether events are missing, or may be.</summary>
    public bool HasLoss => LostEnd is not null || (!HasBatches && ReadError is not null)
        || Contents.Streams.Any(stream => stream.Corruption is not null);

    /// <summary>The events of the last batch. They may be only in the page cache.</summary>
    public IReadOnlyList<(EventStream Stream, EventLocation Location)> LastEvents => _lastEvents;

    /// <summary>The bytes of a torn last batch.</summary>
    public byte[] Dropped { get; private set; } = [];

    /// <summary>The first read error. A block that cannot be read counts as corrupt.</summary>
    public ReadErrorException? ReadError { get; private set; }

    /// <summary>Where the last batch is torn; null if it is intact.</summary>
    public string? TornAt { get; private set; }

    /// <summary>Where the WAL ends although more was stored; null if there is no sign of that.</summary>
    public string? LostEnd { get; private set; }

    /// <summary>Scans all segments. <paramref name="forget"/> removes the groups that are abandoned.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    /// <exception cref="RaftInvariantException">A file is of another log.</exception>
    /// <exception cref="JournalRefusedException">A newer release wrote a file.</exception>
    public static WalScan Read(IDiskFolder folder, Action<WalContents>? forget = null)
    {
        var scan = new WalScan(folder);
        try
        {
            var numbers = folder.List().Select(SegmentLayout.NumberOf).OfType<int>().Order().ToList();
            foreach (var number in numbers) scan.Read(number);
            scan.SalvageTails();
            if (SegmentWitness.In(folder) is [.., var newest]) scan.CheckWitness(newest);
            forget?.Invoke(scan.Contents);
            scan.EndScan();
            return scan;
        }
        catch
        {
            scan.Close();
            throw;
        }
    }

    public void Close()
    {
        foreach (var segment in _segments) segment.Release();
    }

    void Read(int number)
    {
        (LastFile, _isFirstBatchUnreadable) = (number, false);
        var name = SegmentLayout.NameOf(number);
        var file = _folder.Open(name);
        try
        {
            var length = checked((int)file.Length);
            if (_bytes.Length < length) _bytes = GC.AllocateUninitializedArray<byte>(length);
            var bytes = _bytes.AsSpan(0, Read(file, _bytes.AsSpan(0, length)));
            if (Accept(bytes, name))
            {
                _segments.Add(new WalSegment(number, file, length));
                Read(_segments[^1], bytes);
                return;
            }

            if (length <= SegmentLayout.Block || !bytes[SegmentLayout.Block..].ContainsAnyExcept((byte)0))
                _unused.Add(name);
            else AddHeadless(name);
            // It may have acknowledged batches, and no witness file that names it. Only a later file can rule that out.
            if (_isFirstBatchUnreadable) LostEnd = _corruptions[^1];
        }
        catch
        {
            file.Dispose();
            throw;
        }

        file.Dispose();
    }

    int Read(IDiskFile file, Span<byte> target, int offset = 0)
    {
        try
        {
            return file.Read(target, offset);
        }
        catch (ReadErrorException failure)
        {
            ReadError ??= failure;
        }

        if (target.Length <= SegmentLayout.Block)
        {
            target.Fill(byte.MaxValue);
            _isFirstBatchUnreadable |= offset == SegmentLayout.Block;
        }
        else
        {
            var half = SegmentLayout.Blocks(target.Length / 2);
            Read(file, target[..half], offset);
            Read(file, target[half..], offset + half);
        }

        return target.Length;
    }

    /// <summary>The file's first write was torn, or the file is corrupt. Gaps in the other files tell which.</summary>
    void AddHeadless(string name)
    {
        _headless.Add(name);
        AddCorruption(name, SegmentLayout.Block);
    }

    /// <summary>Whether the segment has batches of this log. Its first batch may be torn.</summary>
    bool Accept(ReadOnlySpan<byte> bytes, string name)
    {
        var head = SegmentLayout.LogOf(bytes, PathOf(name));
        ulong? batches = null;
        for (var at = SegmentLayout.Block; at < bytes.Length && batches is null; at += SegmentLayout.Block)
            batches = WalBatch.ReadHead(bytes[at..])?.Log;
        // Its only batch has a corrupt head.
        if (head is not null && bytes.Length > SegmentLayout.Block
            && WalTail.Of(bytes[SegmentLayout.Block..], null) != TailState.Torn) batches ??= head;
        if (batches is not { } walId) return false;
        if (WalId == 0) WalId = walId;
        if (WalId != walId || (head ?? walId) != walId)
            throw new RaftInvariantException($"{PathOf(name)} belongs to a different write-ahead log than the files "
                + "before it. Nothing was changed. Restore the entire folder. If its nodes have repaired themselves "
                + "while the earlier files were unreadable or missing, move those out of the folder.");
        return true;
    }

    void Read(WalSegment segment, ReadOnlySpan<byte> bytes)
    {
        _unreadable.Clear();
        var before = 0L;
        (int At, int Length)? broken = null;
        for (var at = SegmentLayout.Block; at < bytes.Length;)
        {
            if (WalBatch.ReadHead(bytes[at..]) is not var (length, number, walId) || walId != WalId || number <= before)
            {
                at = Skip(bytes, at, at + SegmentLayout.Block);
                continue;
            }

            // This batch began only after all earlier ones were synced, so none of them is torn.
            Salvage(segment, bytes);
            var gone = before > 0 ? number - before - 1
                : Math.Min(number - LastNumber - 1, (at / SegmentLayout.Block) - 1);
            if (gone > 0) Miss(segment, gone);
            before = LastNumber = number;
            var end = (int)Math.Min(bytes.Length, at + (long)SegmentLayout.Blocks(length));
            if (length > bytes.Length - at || !IsIntact(bytes.Slice(at, length)))
            {
                broken = (at, length);
                at = Skip(bytes, at, end);
                continue;
            }

            if (at == SegmentLayout.Block) BeginFile();
            _lastEvents.Clear();
            _tails.Clear();
            _unaccounted = null;
            for (var next = at + WalBatch.HeadBytes; next < at + length;)
                next += ReadRecord(segment, bytes[..(at + length)], next);
            (_lastStored, broken) = (segment.Number, null);
            segment.End = at = end;
        }

        if (_unreadable is not [var (from, _), ..]) return;
        Quarantine(segment, from);
        ReadTail(segment, bytes, broken?.At ?? segment.End, broken?.Length);
    }

    void ReadTail(WalSegment segment, ReadOnlySpan<byte> bytes, int at, int? length)
    {
        var state = WalTail.Of(bytes[at..], length);
        var tail = bytes[at..Math.Min(bytes.Length, _unreadable[^1].To)];
        LostEnd ??= _unaccounted;
        if (state == TailState.Torn)
        {
            (TornAt, Dropped) = (_corruptions[^1], tail.ToArray());
            return;
        }

        if (state == TailState.Corrupt) LostEnd = _corruptions[^1];
        _lastStored = segment.Number;
        // To the end of the file: the last record may end with blocks of zeros.
        _tails.Add((segment, at, bytes[at..].ToArray()));
    }

    void SalvageTails()
    {
        foreach (var (segment, offset, bytes) in _tails)
        {
            var end = bytes.AsSpan().LastIndexOfAnyExcept((byte)0);
            for (var at = 0; at < end;)
                at += WalRecord.TryRead(bytes.AsSpan(at), out var record) ? Take(record, segment, offset + at) : 1;
        }

        _tails.Clear();
    }

    int Skip(ReadOnlySpan<byte> bytes, int from, int to)
    {
        if (!bytes[from..Math.Min(to, bytes.Length)].ContainsAnyExcept((byte)0)) return to;
        // A record may span blocks.
        if (_unreadable is [.., var last] && last.To == from) _unreadable[^1] = (last.From, to);
        else _unreadable.Add((from, to));
        return to;
    }

    static bool IsIntact(ReadOnlySpan<byte> batch)
    {
        for (var at = WalBatch.HeadBytes; at < batch.Length;)
        {
            if (!WalRecord.TryRead(batch[at..], out var record)) return false;
            at += record.Bytes.Length;
        }

        return true;
    }

    /// <summary>The unreadable blocks were once stored, so each intact record in them counts.</summary>
    void Salvage(WalSegment segment, ReadOnlySpan<byte> bytes)
    {
        foreach (var (from, to) in _unreadable)
        {
            Quarantine(segment, from);
            _tails.Clear();
            _lastStored = segment.Number;
            var batch = bytes[from..Math.Min(to, bytes.Length)];
            if (WalTail.Of(batch, WalBatch.ReadHead(batch)?.Length) != TailState.Salvageable)
                _unaccounted ??= _corruptions[^1];
            for (var at = from; at < Math.Min(to, bytes.Length);)
                at += WalRecord.TryRead(bytes[at..], out _) ? ReadRecord(segment, bytes, at) : 1;
        }

        _unreadable.Clear();
    }

    /// <summary>
    /// Entire batches are missing. Later ones name the affected streams, unless too many are missing.
    /// </summary>
    void Miss(WalSegment segment, long count)
    {
        if (!segment.IsKept) Quarantine(segment, segment.End);
        _unaccounted ??= _corruptions[^1];
        if (count > RecentBatches) _knowsAllStreams = false;
    }

    int ReadRecord(WalSegment segment, ReadOnlySpan<byte> bytes, int at) =>
        Take(WalRecord.ReadAgain(bytes[at..]), segment, at);

    int Take(WalRecord record, WalSegment segment, int at)
    {
        if (record.Kind == WalRecordKind.Group) _unnamed.Remove(record.Group);
        Contents.Read(record, segment, at);
        if (record.Kind == WalRecordKind.Event && Contents.Find(record) is { } stream)
            _lastEvents.Add((stream, stream.Events[^1]));
        return record.Bytes.Length;
    }

    /// <summary>A file begins with the state of all groups and streams.</summary>
    void BeginFile()
    {
        (_knowsAllStreams, TornAt, LostEnd, Dropped) = (true, null, null, []);
        _unnamed.UnionWith(Contents.Groups.Keys);
    }

    void CheckWitness(SegmentWitness newest)
    {
        LastFile = Math.Max(LastFile, newest.Segment);
        var found = _segments.Find(segment => segment.Number == newest.Segment);
        if (_lastStored > newest.Segment || (_lastStored == newest.Segment && found?.Bytes >= newest.Bytes)) return;
        // The witness file names the newest segment once its first batch is synced, so that batch was not torn.
        if (found is not null) Quarantine(found, found.Bytes < newest.Bytes ? found.Bytes : found.End);
        else _corruptions.Add($"{PathOf(SegmentLayout.NameOf(newest.Segment))} is gone or unreadable");
        LostEnd = _corruptions[^1];
    }

    void EndScan()
    {
        foreach (var stream in Contents.Streams)
            stream.EndScan(DescribeCorruptions, _knowsAllStreams && LostEnd is null && !_unnamed.Contains(stream.Group),
                LastFile + 1);
        if (HasLoss) return;
        // Nothing was lost: whatever is unreadable was never stored, or has a copy elsewhere.
        _segments.ForEach(segment => segment.IsKept = false);
        _unused.AddRange(_headless);
    }

    void Quarantine(WalSegment segment, int at)
    {
        segment.IsKept = true;
        AddCorruption(segment.Name, at);
    }

    void AddCorruption(string file, int at) =>
        _corruptions.Add(string.Create(CultureInfo.InvariantCulture, $"{PathOf(file)} at byte {at}"));

    string PathOf(string file) => Path.Combine(_folder.Path, file);

    string DescribeCorruptions() => _corruptions.Count == 0
        ? $"a file of {_folder.Path} is missing, or was freed while the group's folder was absent"
        : string.Join(", ", _corruptions.Take(MaxReported))
            + (_corruptions.Count > MaxReported ? $", and {_corruptions.Count - MaxReported} more locations" : "");
}

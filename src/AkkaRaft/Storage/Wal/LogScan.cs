namespace AkkaRaft.Storage;

/// <summary>
/// Reads a log as a crash or a power cut left it. Of what nobody was told of only the last batch can be torn: it is
/// dropped whole (<see cref="LogTail"/>). Anything else that cannot be read was stored once, and is damage.
/// </summary>
internal sealed class LogScan
{
    /// <summary>Each batch names the streams that so many batches before it wrote to.</summary>
    public const int BatchesNamed = 16;

    const int MostPlacesTold = 4;

    readonly IDiskFolder _folder;
    readonly List<LogSegment> _segments = [];
    readonly List<string> _unused = [];

    // Something is in them, but no batch begins there.
    readonly List<string> _headless = [];

    readonly List<string> _damages = [];

    // Blocks that cannot be read. They are damage if a later batch follows in the same file.
    readonly List<(int From, int To)> _unreadable = [];

    // A file begins with the names of all groups. Of these others, earlier files have only remains.
    readonly HashSet<ulong> _unnamed = [];

    // Corrupt ends of files. Their intact records count unless a later batch follows, which says what counts.
    readonly List<(LogSegment Segment, int At, byte[] Bytes)> _tails = [];

    readonly List<(EventStream Stream, EventLocation Place)> _lastEvents = [];

    IReadOnlySet<(int Segment, int At)>? _failedWrites;
    byte[] _bytes = [];
    int _lastStored;
    bool _isFirstBatchUnreadable;
    bool _knowsAllStreams = true;

    // Where events may be lost that no intact batch has named since. Only such a batch tells which ones they were.
    string? _unaccounted;

    LogScan(IDiskFolder folder) => _folder = folder;

    /// <summary>Oldest first.</summary>
    public IReadOnlyList<LogSegment> Segments => _segments;

    /// <summary>Files that nobody needs: no batch is in them.</summary>
    public IReadOnlyList<string> Unused => _unused;

    public LogContents Contents { get; } = new();

    /// <summary>The log's random mark; 0 if there is no log.</summary>
    public ulong Mark { get; private set; }

    /// <summary>The highest number of a file.</summary>
    public int LastFile { get; private set; }

    /// <summary>The highest number of a batch, torn ones included.</summary>
    public long LastNumber { get; private set; }

    /// <summary>Whether any batch was stored.</summary>
    public bool HasBatches => _lastStored > 0;

    /// <summary>Whether events are missing, or may be.</summary>
    public bool HasLoss => LostEnd is not null || (!HasBatches && ReadError is not null)
        || Contents.Streams.Any(stream => stream.Damage is not null);

    /// <summary>Those of the last batch. They may be in the operating system's memory only.</summary>
    public IReadOnlyList<(EventStream Stream, EventLocation Place)> LastEvents => _lastEvents;

    /// <summary>The bytes of a torn last batch.</summary>
    public byte[] Dropped { get; private set; } = [];

    /// <summary>The first one; a block that cannot be read counts as corrupt.</summary>
    public ReadErrorException? ReadError { get; private set; }

    /// <summary>Where the last batch is torn; null if it is whole.</summary>
    public string? CutAt { get; private set; }

    /// <summary>Where the log breaks off though more was stored; null if nothing says so.</summary>
    public string? LostEnd { get; private set; }

    /// <summary>
    /// <paramref name="forget"/> removes the groups that are abandoned. <paramref name="failedWrites"/> has the batches
    /// that this process failed to write.
    /// </summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    /// <exception cref="RaftInvariantException">A file is of another log.</exception>
    /// <exception cref="JournalRefusedException">A newer release wrote a file.</exception>
    public static LogScan Read(IDiskFolder folder, Action<LogContents>? forget = null,
        IReadOnlySet<(int Segment, int At)>? failedWrites = null)
    {
        var scan = new LogScan(folder) { _failedWrites = failedWrites };
        try
        {
            var numbers = folder.List().Select(SegmentLayout.NumberOf).OfType<int>().Order().ToList();
            foreach (var number in numbers) scan.Read(number);
            scan.SalvageTails();
            if (SegmentWitness.In(folder) is [.., var newest]) scan.Hear(newest);
            forget?.Invoke(scan.Contents);
            scan.Settle();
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
                _segments.Add(new LogSegment(number, file, length));
                Read(_segments[^1], bytes);
                return;
            }

            if (length <= SegmentLayout.Block || !bytes[SegmentLayout.Block..].ContainsAnyExcept((byte)0))
                _unused.Add(name);
            else AddHeadless(name);
            // It may have acknowledged batches, and its witness may be missing. Only a later file can rule that out.
            if (_isFirstBatchUnreadable) LostEnd = _damages[^1];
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

    /// <summary>Its first write was torn, or it is damaged: what the other files miss tells.</summary>
    void AddHeadless(string name)
    {
        _headless.Add(name);
        AddDamage(name, SegmentLayout.Block);
    }

    /// <summary>Whether the segment has batches of this log. Its first batch may be torn.</summary>
    bool Accept(ReadOnlySpan<byte> bytes, string name)
    {
        var head = SegmentLayout.LogOf(bytes, Path.Combine(_folder.Path, name));
        ulong? batches = null;
        for (var at = SegmentLayout.Block; at < bytes.Length && batches is null; at += SegmentLayout.Block)
            batches = LogBatch.ReadHead(bytes[at..])?.Log;
        // Its only batch has a corrupt head.
        if (head is not null && bytes.Length > SegmentLayout.Block
            && LogTail.Of(bytes[SegmentLayout.Block..], null) != TailState.Torn) batches ??= head;
        if (batches is not { } mark) return false;
        if (Mark == 0) Mark = mark;
        if (Mark != mark || (head ?? mark) != mark)
            throw new RaftInvariantException($"{Path.Combine(_folder.Path, name)} belongs to a different write-ahead "
                + "log than the files before it. Nothing was changed. Restore the entire folder. If its nodes have "
                + "repaired themselves while the earlier files were unreadable or missing, move those out of the "
                + "folder.");
        return true;
    }

    void Read(LogSegment segment, ReadOnlySpan<byte> bytes)
    {
        _unreadable.Clear();
        var before = 0L;
        (int At, int Length)? broken = null;
        for (var at = SegmentLayout.Block; at < bytes.Length;)
        {
            if (LogBatch.ReadHead(bytes[at..]) is not var (length, number, mark) || mark != Mark || number <= before)
            {
                at = Skip(bytes, at, at + SegmentLayout.Block);
                continue;
            }

            // This batch began when all before it was stored.
            Salvage(segment, bytes);
            var gone = before > 0 ? number - before - 1
                : Math.Min(number - LastNumber - 1, (at / SegmentLayout.Block) - 1);
            if (gone > 0) Miss(segment, gone);
            before = LastNumber = number;
            var end = (int)Math.Min(bytes.Length, at + (long)SegmentLayout.Blocks(length));
            if (length > bytes.Length - at || !IsWhole(bytes.Slice(at, length)))
            {
                broken = (at, length);
                at = Skip(bytes, at, end);
                continue;
            }

            if (at == SegmentLayout.Block) BeginFile();
            _lastEvents.Clear();
            _tails.Clear();
            _unaccounted = null;
            for (var next = at + LogBatch.HeadBytes; next < at + length;)
                next += ReadRecord(segment, bytes[..(at + length)], next);
            (_lastStored, broken) = (segment.Number, null);
            segment.End = at = end;
        }

        if (_unreadable is not [var (from, _), ..]) return;
        Doubt(segment, from);
        ReadTail(segment, bytes, broken?.At ?? segment.End, broken?.Length);
    }

    void ReadTail(LogSegment segment, ReadOnlySpan<byte> bytes, int at, int? length)
    {
        var state = LogTail.Of(bytes[at..], length);
        // A short write that is followed by an error can end inside a sector, which no crash does. Nothing of it was
        // acknowledged, and nothing was written behind it. With a read error it may be whole, and would reappear.
        if (ReadError is null && _failedWrites?.Contains((segment.Number, at)) == true) state = TailState.Torn;
        var tail = bytes[at..Math.Min(bytes.Length, _unreadable[^1].To)];
        LostEnd ??= _unaccounted;
        if (state == TailState.Torn)
        {
            (CutAt, Dropped) = (_damages[^1], tail.ToArray());
            return;
        }

        if (state == TailState.Corrupt) LostEnd = _damages[^1];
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
                at += LogRecord.TryRead(bytes.AsSpan(at), out var record) ? Take(record, segment, offset + at) : 1;
        }

        _tails.Clear();
    }

    int Skip(ReadOnlySpan<byte> bytes, int from, int to)
    {
        if (!bytes[from..Math.Min(to, bytes.Length)].ContainsAnyExcept((byte)0)) return to;
        // A record may go over from one block to the next.
        if (_unreadable is [.., var last] && last.To == from) _unreadable[^1] = (last.From, to);
        else _unreadable.Add((from, to));
        return to;
    }

    static bool IsWhole(ReadOnlySpan<byte> batch)
    {
        for (var at = LogBatch.HeadBytes; at < batch.Length;)
        {
            if (!LogRecord.TryRead(batch[at..], out var record)) return false;
            at += record.Whole.Length;
        }

        return true;
    }

    /// <summary>What could not be read was stored once: each record of it that is whole counts.</summary>
    void Salvage(LogSegment segment, ReadOnlySpan<byte> bytes)
    {
        foreach (var (from, to) in _unreadable)
        {
            Doubt(segment, from);
            _tails.Clear();
            _lastStored = segment.Number;
            var batch = bytes[from..Math.Min(to, bytes.Length)];
            if (LogTail.Of(batch, LogBatch.ReadHead(batch)?.Length) != TailState.Salvageable)
                _unaccounted ??= _damages[^1];
            for (var at = from; at < Math.Min(to, bytes.Length);)
                at += LogRecord.TryRead(bytes[at..], out _) ? ReadRecord(segment, bytes, at) : 1;
        }

        _unreadable.Clear();
    }

    /// <summary>Whole batches are gone. Who wrote to them is told by later ones, unless there were too many.</summary>
    void Miss(LogSegment segment, long count)
    {
        if (!segment.IsKept) Doubt(segment, segment.End);
        _unaccounted ??= _damages[^1];
        if (count > BatchesNamed) _knowsAllStreams = false;
    }

    int ReadRecord(LogSegment segment, ReadOnlySpan<byte> bytes, int at) =>
        Take(LogRecord.ReadAgain(bytes[at..]), segment, at);

    int Take(LogRecord record, LogSegment segment, int at)
    {
        if (record.Kind == LogRecordKind.Group) _unnamed.Remove(record.Group);
        Contents.Read(record, segment, at);
        if (record.Kind == LogRecordKind.Event && Contents.Find(record) is { } stream)
            _lastEvents.Add((stream, stream.Events[^1]));
        return record.Whole.Length;
    }

    /// <summary>A file begins with the state of all groups and streams.</summary>
    void BeginFile()
    {
        (_knowsAllStreams, CutAt, LostEnd, Dropped) = (true, null, null, []);
        _unnamed.UnionWith(Contents.Groups.Keys);
    }

    void Hear(SegmentWitness newest)
    {
        LastFile = Math.Max(LastFile, newest.Segment);
        var found = _segments.Find(segment => segment.Number == newest.Segment);
        if (_lastStored > newest.Segment || (_lastStored == newest.Segment && found?.Bytes >= newest.Bytes)) return;
        // The witness is made when the first batch is synced, so that batch was not torn.
        if (found is not null) Doubt(found, found.Bytes < newest.Bytes ? found.Bytes : found.End);
        else _damages.Add($"{Path.Combine(_folder.Path, SegmentLayout.NameOf(newest.Segment))} is gone or unreadable");
        LostEnd = _damages[^1];
    }

    void Settle()
    {
        foreach (var stream in Contents.Streams)
            stream.Settle(Damages, _knowsAllStreams && LostEnd is null && !_unnamed.Contains(stream.Group),
                LastFile + 1);
        if (HasLoss) return;
        // Nothing was lost: what cannot be read was never stored, or stands elsewhere, too.
        _segments.ForEach(segment => segment.IsKept = false);
        _unused.AddRange(_headless);
    }

    void Doubt(LogSegment segment, int at)
    {
        segment.IsKept = true;
        AddDamage(segment.Name, at);
    }

    void AddDamage(string file, int at) => _damages.Add(string.Create(CultureInfo.InvariantCulture,
        $"{Path.Combine(_folder.Path, file)} at byte {at}"));

    string Damages() => _damages.Count == 0
        ? $"a file of {_folder.Path} is missing, or was freed while the group's folder was absent"
        : string.Join(", ", _damages.Take(MostPlacesTold))
            + (_damages.Count > MostPlacesTold ? $", and {_damages.Count - MostPlacesTold} more places" : "");
}

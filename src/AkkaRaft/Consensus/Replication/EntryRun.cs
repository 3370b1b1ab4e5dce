using System.IO.Hashing;

namespace AkkaRaft.Consensus;

/// <summary>The serializer and the manifest of a command. A run names each once.</summary>
internal readonly record struct CommandKind(int SerializerId, string Manifest);

/// <summary>The records of a run, as they are or as an LZ4 block.</summary>
internal sealed record StoredRecords(ReadOnlyMemory<byte> Bytes, bool IsCompressed);

/// <summary>
/// Consecutive commands that share term, time and moment. They are held, sent and stored as one block of bytes, with a
/// <see cref="CommandRecord"/> for each. A run is only a representation: each command remains an entry with its own
/// index, so a run may be cut anywhere, and no state depends on the cuts.
/// </summary>
/// <remarks>An <see cref="EntryList"/> gives its entries one by one, or as an <see cref="EntryPart"/>.</remarks>
internal sealed record EntryRun : LogEntry
{
    /// <summary>A larger command gains nothing from a run, which would only copy it.</summary>
    const int MaxCommandBytes = 4096;

    /// <summary>The bytes besides kinds and records, rounded up.</summary>
    const int FixedBytes = Overhead + LogMoment.Size + 16;

    readonly int _headBytes;

    // For each record, and for the end: where it begins, and the Size of the entries before it.
    readonly (int Offset, int SizeBefore)[] _places;

    /// <param name="first">The id of the first entry.</param>
    /// <param name="time">The time of all entries.</param>
    /// <param name="moment">Their moment.</param>
    /// <param name="kinds">The table to which the records refer.</param>
    /// <param name="records">The records.</param>
    /// <param name="checksum">The CRC-32 that was computed when the records were written.</param>
    /// <exception cref="FormatException">The records are malformed.</exception>
    public EntryRun(EntryId first, DateTimeOffset time, LogMoment moment, CommandKind[] kinds,
        ReadOnlyMemory<byte> records, uint checksum)
        : base(first, time)
    {
        (Moment, Kinds, Records, Checksum) = (moment, kinds, records, checksum);
        IsOfTransactions = Array.TrueForAll(kinds, kind => kind.SerializerId == Payload.TransactionId);
        _headBytes = FixedBytes + kinds.Sum(kind => Payload.OverheadOf(kind.Manifest));
        _places = Locate();
    }

    public CommandKind[] Kinds { get; }

    /// <summary>Whether each entry holds a whole transaction, so that applying it runs no application code.</summary>
    public bool IsOfTransactions { get; }

    public ReadOnlyMemory<byte> Records { get; }

    /// <summary>The records as they are sent and stored, if known. So a run is compressed only once.</summary>
    public StoredRecords? Stored { get; set; }

    public uint Checksum { get; }

    public bool IsIntact => Crc32.HashToUInt32(Records.Span) == Checksum;

    public int Count => _places.Length - 1;

    public LogIndex LastIndex => Index + (Count - 1);

    protected override int OwnSize => _places[^1].SizeBefore - Overhead - LogMoment.Size;

    /// <summary>Joins neighboring commands into runs that have at most this <see cref="PackedSizeOf"/>.</summary>
    public static EntryList Join(ReadOnlySpan<LogEntry> entries, int maxBytes)
    {
        var joined = new EntryList(entries.Length);
        while (entries.Length > 0)
        {
            var count = CountJoinable(entries, maxBytes);
            joined.Add(count > 1 ? Of(entries[..count]) : entries[0]);
            entries = entries[Math.Max(1, count)..];
        }

        return joined;
    }

    /// <summary>Makes a new object at each call.</summary>
    public CommandEntry At(LogIndex index)
    {
        var record = RecordAt(index);
        var (serializer, manifest) = Kinds[record.Kind];
        return new CommandEntry(new EntryId(index, Term), Time, new Payload(serializer, manifest, BytesAt(index)))
            { Moment = Moment, Stamp = record.Stamp, IsOrdered = record.IsOrdered };
    }

    /// <summary>The bytes of an entry's command.</summary>
    public ReadOnlyMemory<byte> BytesAt(LogIndex index)
    {
        var place = PlaceOf(index);
        return Records[(_places[place].Offset + CommandRecord.HeadBytes).._places[place + 1].Offset];
    }

    public CommandRecord RecordAt(LogIndex index) => new(Records.Span[_places[PlaceOf(index)].Offset..]);

    /// <summary>Among some entries, those that have a kind which none before them has.</summary>
    public IEnumerable<CommandEntry> FirstOfEachKind(LogIndex first, int count)
    {
        HashSet<int> seen = [];
        for (var i = 0; i < count && seen.Count < Kinds.Length; i++)
        {
            if (seen.Add(RecordAt(first + i).Kind)) yield return At(first + i);
        }
    }

    /// <summary>The sum of <see cref="LogEntry.Size"/> of some entries, as if they were in no run.</summary>
    public int SizeOf(LogIndex first, int count) =>
        _places[PlaceOf(first) + count].SizeBefore - _places[PlaceOf(first)].SizeBefore;

    /// <summary>An upper bound of the bytes of some entries as a run, which names each kind once.</summary>
    public int PackedSizeOf(LogIndex first, int count) =>
        _headBytes + _places[PlaceOf(first) + count].Offset - _places[PlaceOf(first)].Offset;

    /// <summary>Some of the entries, as a run of their own or as a single entry.</summary>
    public LogEntry Cut(LogIndex first, int count)
    {
        if (count == Count) return this;
        // The part gets a new checksum, which would hide a corruption.
        if (!IsIntact) Invariant.Broken($"the entries from {Id} on have been corrupted in memory");
        var entries = new LogEntry[count];
        for (var i = 0; i < count; i++) entries[i] = At(first + i);
        return count == 1 ? entries[0] : Of(entries);
    }

    static int CountJoinable(ReadOnlySpan<LogEntry> entries, int maxBytes)
    {
        var first = entries[0];
        if (!first.Moment.Rules.HasRuns) return 0;
        List<CommandKind> kinds = [];
        var count = 0;
        var bytes = FixedBytes;
        foreach (var entry in entries)
        {
            if (entry is not CommandEntry { Command.Bytes.Length: <= MaxCommandBytes } next) break;
            if (next.Term != first.Term || next.Time != first.Time || next.Moment != first.Moment) break;
            var known = kinds.Count;
            var kind = NumberOf(next.Command, kinds);
            if (kind == known) bytes += Payload.OverheadOf(next.Command.Manifest);
            bytes += CommandRecord.HeadBytes + next.Command.Bytes.Length;
            if (bytes > maxBytes || kind > CommandRecord.MaxKind) break;
            count++;
        }

        return count;
    }

    static EntryRun Of(ReadOnlySpan<LogEntry> commands)
    {
        var length = 0;
        foreach (var entry in commands) length += CommandRecord.HeadBytes + ((CommandEntry)entry).Command.Bytes.Length;

        var records = GC.AllocateUninitializedArray<byte>(length);
        List<CommandKind> kinds = [];
        var offset = 0;
        foreach (var entry in commands)
        {
            var command = (CommandEntry)entry;
            offset += CommandRecord.Write(command, NumberOf(command.Command, kinds), records.AsSpan(offset));
        }

        var first = commands[0];
        return new EntryRun(first.Id, first.Time, first.Moment, [.. kinds], records, Crc32.HashToUInt32(records));
    }

    /// <summary>Finds the command's kind in the table, or adds it.</summary>
    static int NumberOf(Payload command, List<CommandKind> kinds)
    {
        for (var number = kinds.Count - 1; number >= 0; number--)
        {
            if (kinds[number] == command.Kind) return number;
        }

        kinds.Add(command.Kind);
        return kinds.Count - 1;
    }

    (int Offset, int SizeBefore)[] Locate()
    {
        var records = Records.Span;
        var count = 0;
        for (var offset = 0; offset < records.Length; count++)
            offset += CommandRecord.Measure(records[offset..], Kinds.Length);

        int[] overheads = [.. Kinds.Select(kind => Overhead + LogMoment.Size + Payload.OverheadOf(kind.Manifest))];
        var places = new (int Offset, int SizeBefore)[count + 1];
        for (var i = 0; i < count; i++)
        {
            var record = new CommandRecord(records[places[i].Offset..]);
            var size = overheads[record.Kind] + record.Length + (record.IsInSession ? SessionStamp.Size : 0);
            var end = places[i].Offset + CommandRecord.HeadBytes + record.Length;
            places[i + 1] = (end, checked(places[i].SizeBefore + size));
        }

        return places;
    }

    int PlaceOf(LogIndex index) => (int)(index - Index);
}

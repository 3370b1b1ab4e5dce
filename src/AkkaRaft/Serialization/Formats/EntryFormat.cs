using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>
/// Writes and reads entries, configurations and payloads, which have the same format on the wire and in the journal.
/// </summary>
internal static class EntryFormat
{
    // Tags for reading without the generated code.
    const uint EntryIndex = (Proto.Entry.IndexFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint EntryTerm = (Proto.Entry.TermFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint EntryTime = (Proto.Entry.TimeMsFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint EntryCommand = (Proto.Entry.CommandFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint EntrySessionCommand =
        (Proto.Entry.SessionCommandFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint EntryOfFormat = (Proto.Entry.FormatFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint EntryClock = (Proto.Entry.ClockFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint PayloadSerializer = (Proto.Payload.SerializerFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint PayloadManifest = (Proto.Payload.ManifestFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint PayloadData = (Proto.Payload.DataFieldNumber << 3) | (uint)WireFormat.WireType.LengthDelimited;
    const uint PayloadLength = (Proto.Payload.LengthFieldNumber << 3) | (uint)WireFormat.WireType.Varint;
    const uint PayloadCrc32 = (Proto.Payload.Crc32FieldNumber << 3) | (uint)WireFormat.WireType.Fixed32;

    [ThreadStatic]
    static LastManifest? s_lastManifest;

    public static Proto.EntryId Write(EntryId id) =>
        new() { Index = WireChecks.Index(id.Index.Value, "index").Value, Term = WireChecks.Term(id.Term.Value).Value };

    public static EntryId Read(Proto.EntryId? id, string what)
    {
        WireChecks.Present(id, what);
        return new EntryId(WireChecks.Index(id.Index, what), WireChecks.Term(id.Term, what));
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static IReadOnlyList<LogEntry> Read(EntryId previous, IReadOnlyList<ReadOnlyMemory<byte>> elements)
    {
        if (elements.Count == 0) return [];
        var read = new EntryList(elements.Count);
        for (var i = 0; i < elements.Count; i++)
        {
            var entry = ReadEntryOrRun(elements[i]);
            // The list numbers the commands of a run by their places, so it would hide a wrong index.
            var expected = previous.Index + (read.Count + 1);
            if (entry is EntryRun && entry.Index != expected)
                throw WireChecks.Bad($"its run at entry {entry.Id} stands in the place of entry {expected}");
            read.Add(entry);
        }

        CheckOrder(previous, read);
        return read;
    }

    public static LogEntry Read(ReadOnlyMemory<byte> entry) => ReadEntryOrRun(entry) is var read and not EntryRun
        ? read
        : throw WireChecks.Bad("it has a run in place of a single entry");

    static LogEntry ReadEntryOrRun(ReadOnlyMemory<byte> entry)
    {
        if (TryReadCommand(entry) is { } command) return command;
        var parts = MessageParts.Of(entry, Proto.Entry.RecordsFieldNumber);
        return Read(Parser<Proto.Entry>.Read(parts.Head.Span), records: parts.Last);
    }

    public static Proto.Payload Write(Payload payload) => new()
    {
        Serializer = payload.SerializerId,
        Manifest = WireChecks.Manifest(payload.Manifest),
        Data = UnsafeByteOperations.UnsafeWrap(payload.Bytes),
        Length = (uint)payload.Bytes.Length,
        Crc32 = payload.Checksum,
    };

    public static Payload Read(Proto.Payload? payload, string what)
    {
        WireChecks.Present(payload, what);
        return Read(payload.Serializer, payload.Manifest, payload.Data.Memory, payload.Length, payload.Crc32, what);
    }

    /// <summary>
    /// The zero-copy path, for the layout that our writer produces: each field at most once, in order.
    /// </summary>
    /// <returns>Null for any other layout, which the generated parser then reads.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static Payload? TryRead(ReadOnlyMemory<byte> payload, string what)
    {
        var (serializer, manifest, data, length, crc32) = (0L, "", ReadOnlyMemory<byte>.Empty, 0L, 0U);
        var fields = new MessageFields(payload);
        while (fields.MoveNext())
        {
            switch (fields.Tag)
            {
                case PayloadSerializer:
                    serializer = fields.SInt64();
                    break;
                case PayloadManifest:
                    manifest = LastManifest.Read(fields.Bytes().Span);
                    break;
                case PayloadData:
                    data = fields.Bytes();
                    break;
                case PayloadLength:
                    length = fields.Int64();
                    break;
                case PayloadCrc32:
                    crc32 = fields.Fixed32();
                    break;
                default:
                    return null;
            }
        }

        return fields.AreInOrder && serializer == (int)serializer && length == (uint)length
            ? Read((int)serializer, manifest, data, (uint)length, crc32, what)
            : null;
    }

    /// <summary>Validates every incoming payload, so that no deserializer ever sees corrupt bytes.</summary>
    static Payload Read(int serializer, string manifest, ReadOnlyMemory<byte> data, uint length, uint crc32,
        string what)
    {
        if (data.Length != length)
            throw WireChecks.Bad($"the payload of its {what} has {data.Length} bytes where {length} were written");
        var read = new Payload(serializer, WireChecks.Manifest(manifest), data, crc32);
        if (!read.IsIntact)
            throw WireChecks.Bad($"the payload of its {what} does not have the checksum that was written with it");
        return read;
    }

    public static Proto.Configuration Write(Configuration configuration)
    {
        var written = new Proto.Configuration
            { StaysJoint = configuration.StaysJoint, RecoveryEpoch = configuration.RecoveryEpoch };
        written.Removed.Add(configuration.Removed);
        written.Voters.Add(configuration.Voters.Select(Write));
        written.Learners.Add(configuration.Learners.Select(Write));
        written.Leaving.Add(configuration.Leaving.Select(Write));
        written.Outgoing.Add(configuration.Outgoing.Select(id => WireChecks.Node(id.Value).Value));
        return written;
    }

    public static Configuration Read(Proto.Configuration? configuration, string what)
    {
        WireChecks.Present(configuration, what);
        return new Configuration(
            configuration.Voters.Select(Read), configuration.Learners.Select(Read), configuration.Leaving.Select(Read),
            configuration.Outgoing.Select(WireChecks.Node))
        {
            StaysJoint = configuration.StaysJoint,
            RecoveryEpoch = configuration.RecoveryEpoch,
            Removed = [.. configuration.Removed],
        };
    }

    public static Proto.Member Write(Member member) => new()
    {
        Id = WireChecks.Node(member.Id.Value).Value,
        Address = WireChecks.Address(member.Address),
        Storage = Storage(member.Storage),
        Promote = member.PromoteWhenCaughtUp,
    };

    public static Member Read(Proto.Member member) =>
        new(WireChecks.Node(member.Id), WireChecks.Address(member.Address))
            { Storage = Storage(member.Storage), PromoteWhenCaughtUp = member.Promote };

    /// <summary>Writes a storage id; an unknown one as the empty string.</summary>
    public static string Storage(StorageId? storage) =>
        storage is { } known ? WireChecks.Storage(known.Value).Value : "";

    /// <summary>Reads a storage id; null for the empty string.</summary>
    public static StorageId? Storage(string storage) => storage.Length == 0 ? null : WireChecks.Storage(storage);

    /// <summary>Writes one element of a repeated field. A command needs no allocation.</summary>
    public static void Write(ref BackwardWriter writer, LogEntry entry)
    {
        if (entry is not CommandEntry command)
        {
            writer.Message(Write(entry));
            return;
        }

        if (entry.Moment.Rules.HasGroupClock)
        {
            writer.Int64(EntryClock, entry.Moment.Clock.Ticks);
            writer.Int64(EntryOfFormat, entry.Moment.Format);
        }

        var end = writer.Start;
        if (command.Stamp is not null)
        {
            SessionFormat.WriteCommand(ref writer, command);
            writer.Frame(EntrySessionCommand, end);
        }
        else
        {
            Write(ref writer, command.Command);
            writer.Frame(EntryCommand, end);
        }

        writer.SInt64(EntryTime, entry.Time.ToUnixTimeMilliseconds());
        writer.Int64(EntryTerm, entry.Term.Value);
        writer.Int64(EntryIndex, entry.Index.Value);
    }

    public static void Write(ref BackwardWriter writer, Payload payload)
    {
        writer.Fixed32(PayloadCrc32, payload.Checksum);
        writer.Int64(PayloadLength, payload.Bytes.Length);
        if (!payload.Bytes.IsEmpty) writer.Bytes(PayloadData, payload.Bytes.Span);
        if (WireChecks.Manifest(payload.Manifest).Length > 0) writer.Text(PayloadManifest, payload.Manifest);
        writer.SInt64(PayloadSerializer, payload.SerializerId);
    }

    /// <summary>Maps any entry except a command, which is written without the generated code.</summary>
    public static Proto.Entry Write(LogEntry entry)
    {
        var written = new Proto.Entry
            { Index = entry.Index.Value, Term = entry.Term.Value, TimeMs = entry.Time.ToUnixTimeMilliseconds() };
        if (entry.Moment.Rules.HasGroupClock)
            (written.Format, written.Clock) = ((uint)entry.Moment.Format, entry.Moment.Clock.Ticks);
        switch (entry)
        {
            case NoOpEntry noOp:
                written.NoOp = new Proto.NoOp
                    { Seed = Write(noOp.Seed), Origin = noOp.Origin, IsTransactional = noOp.IsTransactional };
                break;
            case EntryRun run:
                RunFormat.Write(run, written);
                break;
            case ConfigurationEntry configuration:
                written.Configuration = Write(configuration.Configuration);
                break;
            case AgreementEntry { Gained: var gained }:
                written.Agreement = Write(gained);
                break;
            case NoteEntry { Note: var note }:
                written.Note = NoteFormat.Write(note);
                break;
            case OpenSessionEntry open:
                written.OpenSession = SessionFormat.Write(open);
                break;
            case KeepSessionEntry keep:
                written.KeepSession = SessionFormat.Write(keep);
                break;
            default:
                throw WireChecks.Bad($"raft.proto has no kind for a {entry.GetType().Name}");
        }

        return written;
    }

    // The fast path for commands. Like TryRead, it returns null for any other layout.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static CommandEntry? TryReadCommand(ReadOnlyMemory<byte> entry)
    {
        var (index, term, time, format, clock) = (0L, 0L, 0L, 0L, 0L);
        Payload? command = null;
        SessionStamp? stamp = null;
        var isOrdered = false;
        var fields = new MessageFields(entry);
        while (fields.MoveNext())
        {
            switch (fields.Tag)
            {
                case EntryIndex:
                    index = fields.Int64();
                    break;
                case EntryTerm:
                    term = fields.Int64();
                    break;
                case EntryTime:
                    time = fields.SInt64();
                    break;
                case EntryOfFormat:
                    format = fields.Int64();
                    break;
                case EntryClock:
                    clock = fields.Int64();
                    break;
                case EntryCommand when command is null:
                    command = TryRead(fields.Bytes(), "command");
                    break;
                case EntrySessionCommand when command is null:
                    command = SessionFormat.TryReadCommand(fields.Bytes(), out stamp, out isOrdered);
                    break;
                default:
                    return null;
            }
        }

        if (command is null || !fields.AreInOrder) return null;
        return new CommandEntry(new EntryId(WireChecks.Index(index, "entry's index"),
            WireChecks.Term(term, "entry's term")), Time(time), command)
        {
            Stamp = stamp, IsOrdered = isOrdered, Moment = WireChecks.Moment(format, clock),
        };
    }

    static LogEntry Read(Proto.Entry entry, ReadOnlyMemory<byte> records)
    {
        var id = new EntryId(WireChecks.Index(entry.Index, "entry's index"),
            WireChecks.Term(entry.Term, "entry's term"));
        var time = Time(entry.TimeMs);
        var moment = WireChecks.Moment(entry.Format, entry.Clock);
        return entry.KindCase switch
        {
            Proto.Entry.KindOneofCase.NoOp => new NoOpEntry(id, time)
            {
                Moment = moment, Seed = Seed(entry.NoOp.Seed), Origin = entry.NoOp.Origin,
                IsTransactional = entry.NoOp.IsTransactional,
            },
            Proto.Entry.KindOneofCase.Command =>
                new CommandEntry(id, time, Read(entry.Command, "command")) { Moment = moment },
            Proto.Entry.KindOneofCase.Run => RunFormat.Read(entry.Run, records, id, time, moment),
            Proto.Entry.KindOneofCase.Configuration =>
                new ConfigurationEntry(id, time, Read(entry.Configuration, "configuration")) { Moment = moment },
            Proto.Entry.KindOneofCase.SessionCommand =>
                new CommandEntry(id, time, Read(entry.SessionCommand.Command, "command"))
                {
                    Moment = moment,
                    Stamp = SessionFormat.StampOf(entry.SessionCommand),
                    IsOrdered = entry.SessionCommand.IsOrdered,
                },
            Proto.Entry.KindOneofCase.Agreement =>
                new AgreementEntry(id, time, Read(entry.Agreement)) { Moment = moment },
            Proto.Entry.KindOneofCase.Note => new NoteEntry(id, time, NoteFormat.Read(entry.Note)) { Moment = moment },
            Proto.Entry.KindOneofCase.OpenSession => SessionFormat.Read(entry.OpenSession, id, time, moment),
            Proto.Entry.KindOneofCase.KeepSession =>
                SessionFormat.Read(entry.KeepSession, id, time) with { Moment = moment },
            _ => throw WireChecks.Bad($"its entry {id} is of no kind that this version of AkkaRaft knows"),
        };
    }

    public static Proto.Capabilities Write(Capabilities capabilities) => new()
    {
        Commands = { capabilities.Commands.Select(WireChecks.Manifest) },
        Inside = { capabilities.Members.Select(type => new Proto.TypeMembers
            { Name = WireChecks.Manifest(type.Key), Members = { type.Value } }) },
        TableKeys = { capabilities.TableKeys.Select(table => new Proto.TypeMembers
            { Name = table.Key, Members = { table.Value } }) },
        Indexes = { capabilities.Indexes },
        Version = (uint)capabilities.Version,
        IsTransactional = capabilities.IsTransactional,
    };

    public static Capabilities Read(Proto.Capabilities capabilities) => new()
    {
        Commands = Capabilities.None.Commands.Union(capabilities.Commands.Select(WireChecks.Manifest)),
        Members = Capabilities.None.Members.SetItems(capabilities.Inside.Select(type => KeyValuePair.Create(
            WireChecks.Manifest(type.Name), ImmutableSortedSet.CreateRange(StringComparer.Ordinal, type.Members)))),
        TableKeys = Capabilities.None.TableKeys.SetItems(capabilities.TableKeys.Select(table =>
            KeyValuePair.Create(table.Name, table.Members.ToImmutableSortedSet(StringComparer.Ordinal)))),
        Indexes = Capabilities.None.Indexes.Union(capabilities.Indexes),
        Version = capabilities.Version is > 0 and <= int.MaxValue
            ? (int)capabilities.Version
            : throw WireChecks.Bad($"there is no version {capabilities.Version} of a state machine"),
        IsTransactional = capabilities.IsTransactional,
    };

    /// <summary>Writes a random seed as 16 bytes, or as none if it is 0.</summary>
    public static ByteString Write(UInt128 seed)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128LittleEndian(bytes, seed);
        return seed == 0 ? ByteString.Empty : ByteString.CopyFrom(bytes);
    }

    public static UInt128 Seed(ByteString seed) => seed.Length switch
    {
        0 => 0,
        16 => BinaryPrimitives.ReadUInt128LittleEndian(seed.Span),
        _ => throw WireChecks.Bad($"its seed has {seed.Length} bytes"),
    };

    public static DateTimeOffset Time(long milliseconds)
    {
        if (milliseconds < DateTimeOffset.MinValue.ToUnixTimeMilliseconds()
            || milliseconds > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
            throw WireChecks.Bad($"an entry's time {milliseconds} ms is not a date");
        return DateTimeOffset.FromUnixTimeMilliseconds(milliseconds);
    }

    /// <summary>The format version needed to read these entries. It never decreases along a log.</summary>
    public static uint VersionOf(IReadOnlyList<LogEntry> entries) =>
        entries.Count == 0 ? WireChecks.FormatVersion : (uint)entries[^1].Moment.Format;

    // Indexes are consecutive, and terms and formats never decrease along a log (Raft 5.3).
    public static void CheckOrder(EntryId previous, IReadOnlyList<LogEntry> entries)
    {
        var format = Formats.First;
        foreach (var part in entries.Parts())
        {
            var id = part.First;
            if (id.Index != previous.Index.Next)
                throw WireChecks.Bad($"entry {id} follows {previous}: the indexes are not consecutive");
            if (id.Term < previous.Term || id.Term == Term.Zero)
                throw WireChecks.Bad($"entry {id} follows {previous}: its term is too low");
            if (part.Holder.Moment.Format < format)
                throw WireChecks.Bad($"entry {id} follows {previous}: its format is older");
            (previous, format) = (part.Last, part.Holder.Moment.Format);
            WireChecks.Index(previous.Index.Value, "entry's index");
            WireChecks.Term(previous.Term.Value, "entry's term");
        }
    }

    // Consecutive commands usually have the same type, and stay in memory. This lets them share one manifest string.
    sealed record LastManifest(byte[] Bytes, string Text)
    {
        public static string Read(ReadOnlySpan<byte> manifest)
        {
            if (s_lastManifest is not { } last || !manifest.SequenceEqual(last.Bytes))
                s_lastManifest = last = new LastManifest(manifest.ToArray(), Encoding.UTF8.GetString(manifest));
            return last.Text;
        }
    }
}

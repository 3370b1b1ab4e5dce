using System.Buffers.Binary;

namespace AkkaRaft.Consensus;

/// <summary>
/// One command in an <see cref="EntryRun"/>: a fixed head, and then its bytes (docs/internals/formats.md).
/// </summary>
/// <param name="bytes">The run's records, from this one on.</param>
internal readonly ref struct CommandRecord(ReadOnlySpan<byte> bytes)
{
    public const int HeadBytes = 28;
    public const int MaxKind = byte.MaxValue;

    const int LengthAt = 0;
    const int KindAt = 2;
    const int FlagsAt = 3;
    const int SessionAt = 4;
    const int SequenceAt = 12;
    const int LowestUnansweredAt = 20;

    const byte InSessionFlag = 1;
    const byte OrderedFlag = 2;

    readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>The number of the command's bytes.</summary>
    public int Length => BinaryPrimitives.ReadUInt16LittleEndian(_bytes[LengthAt..]);

    /// <summary>The position of its kind in <see cref="EntryRun.Kinds"/>.</summary>
    public int Kind => _bytes[KindAt];

    public ReadOnlySpan<byte> Command => _bytes.Slice(HeadBytes, Length);

    public bool IsInSession => (_bytes[FlagsAt] & InSessionFlag) != 0;

    public bool IsOrdered => (_bytes[FlagsAt] & OrderedFlag) != 0;

    public SessionStamp? Stamp => !IsInSession ? null : new SessionStamp(
        new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(_bytes[SessionAt..])),
        BinaryPrimitives.ReadInt64LittleEndian(_bytes[SequenceAt..]),
        BinaryPrimitives.ReadInt64LittleEndian(_bytes[LowestUnansweredAt..]));

    /// <returns>The number of bytes that were written.</returns>
    public static int Write(CommandEntry entry, int kind, Span<byte> target)
    {
        var command = entry.Command.Bytes.Span;
        var stamp = entry.Stamp.GetValueOrDefault();
        BinaryPrimitives.WriteUInt16LittleEndian(target[LengthAt..], checked((ushort)command.Length));
        target[KindAt] = checked((byte)kind);
        target[FlagsAt] = (byte)((entry.Stamp is null ? 0 : InSessionFlag) | (entry.IsOrdered ? OrderedFlag : 0));
        BinaryPrimitives.WriteInt64LittleEndian(target[SessionAt..], stamp.Session.Value);
        BinaryPrimitives.WriteInt64LittleEndian(target[SequenceAt..], stamp.Sequence);
        BinaryPrimitives.WriteInt64LittleEndian(target[LowestUnansweredAt..], stamp.LowestUnanswered);
        command.CopyTo(target[HeadBytes..]);
        return HeadBytes + command.Length;
    }

    /// <summary>Checks the first of some records, and gives its whole length.</summary>
    /// <exception cref="FormatException">It is malformed.</exception>
    public static int Measure(ReadOnlySpan<byte> records, int kinds)
    {
        if (records.Length < HeadBytes) throw new FormatException("its run ends inside a record");
        var record = new CommandRecord(records);
        if (records.Length < HeadBytes + record.Length) throw new FormatException("its run ends inside a command");
        if (record.Kind >= kinds) throw new FormatException($"its run has no kind {record.Kind} of command");
        if (records[FlagsAt] > (InSessionFlag | OrderedFlag)) throw new FormatException("its run has an unknown flag");
        return HeadBytes + record.Length;
    }
}

using System.Buffers.Binary;

namespace AkkaRaft.Consensus;

/// <summary>Where an outbox message or a change was recorded: the entry, and the place in it.</summary>
internal readonly record struct ActionOrdinal(long Index, int Ordinal) : IComparable<ActionOrdinal>
{
    public const int KeyBytes = 12;

    /// <summary>As the key of a row; keys sort as places do.</summary>
    public byte[] Key
    {
        get
        {
            var key = new byte[KeyBytes];
            BinaryPrimitives.WriteInt64BigEndian(key, Index);
            BinaryPrimitives.WriteInt32BigEndian(key.AsSpan(sizeof(long)), Ordinal);
            return key;
        }
    }

    /// <summary>The lowest key above this place.</summary>
    public byte[] KeyAfter => [.. Key, 0];

    public static ActionOrdinal Of(ReadOnlySpan<byte> key) =>
        new(BinaryPrimitives.ReadInt64BigEndian(key), BinaryPrimitives.ReadInt32BigEndian(key[sizeof(long)..]));

    public int CompareTo(ActionOrdinal other) => (Index, Ordinal).CompareTo((other.Index, other.Ordinal));
}

/// <summary>
/// A timer is due. It names the entry that set the timer and the turn, so it has no effect if the timer has since
/// fired, or was replaced or canceled: however many leaders append it, the command is applied once.
/// </summary>
internal sealed record TimerFired(string Name, LogIndex SetAt, long Due) : MachineNote
{
    public override int Size => Encoding.UTF8.GetByteCount(Name) + 32;
}

/// <summary>An outbox message was delivered, or with an error has used up its attempts. The first one counts.</summary>
internal sealed record DeliveryEnded(ActionOrdinal Message, Payload? Result, string? Error) : MachineNote
{
    public override int Size => (Result?.Size ?? 0) + Encoding.UTF8.GetByteCount(Error ?? "") + 40;
}

/// <summary>
/// From format 6: an attempt at an outbox message begins, and counts as lost; or its process has survived it, which
/// clears the count.
/// </summary>
internal sealed record AttemptMarked(ActionOrdinal Message, bool Begins) : MachineNote
{
    public override int Size => 32;
}

/// <summary>Retention is the leader's decision, so that all replicas keep the same changes.</summary>
internal sealed record FeedTrimmed(string Feed, ActionOrdinal Through) : MachineNote
{
    public override int Size => Encoding.UTF8.GetByteCount(Feed) + 32;
}

/// <summary>An operator resumes or drops timers or outbox messages.</summary>
internal sealed record ActionOrder(bool OfOutbox, bool Drops, RaftSelection Selection) : MachineNote
{
    public override int Size => Encoding.UTF8.GetByteCount(Selection.Name ?? "") + 24;
}

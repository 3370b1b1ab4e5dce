using System.Buffers.Binary;

namespace AkkaRaft.Model;

/// <summary>
/// Identifies an outbox message or a feed's change: the entry that produced it, and its number in that entry.
/// </summary>
internal readonly record struct ActionOrdinal(long Index, int Ordinal) : IComparable<ActionOrdinal>
{
    public const int KeyBytes = 12;

    /// <summary>The row key. Keys sort in the order of the ordinals.</summary>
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

    /// <summary>The lowest key above <see cref="Key"/>.</summary>
    public byte[] KeyAfter => [.. Key, 0];

    public static ActionOrdinal Of(ReadOnlySpan<byte> key) =>
        new(BinaryPrimitives.ReadInt64BigEndian(key), BinaryPrimitives.ReadInt32BigEndian(key[sizeof(long)..]));

    public int CompareTo(ActionOrdinal other) => (Index, Ordinal).CompareTo((other.Index, other.Ordinal));
}

/// <summary>
/// A note (a log entry for the state machines that is not a command) that a timer is due. It has no effect if the timer
/// that the entry at SetAt set has since fired, or was replaced or canceled: however many leaders append it, the
/// command is applied once.
/// </summary>
internal sealed record TimerFired(string Name, LogIndex SetAt, long Due) : MachineNote
{
    public override int Size => Encoding.UTF8.GetByteCount(Name) + 32;
}

/// <summary>
/// An outbox message was delivered, or has exhausted its attempts (then with an error). Only the first such note for a
/// message takes effect.
/// </summary>
internal sealed record DeliveryEnded(ActionOrdinal Message, Payload? Result, string? Error) : MachineNote
{
    /// <summary>
    /// Whether the message counts as failed if the result's handler throws. Only a transactional leader reads this, so
    /// it is neither stored nor compared.
    /// </summary>
    public bool IsLastAttempt { get; init; }

    public override int Size => (Result?.Size ?? 0) + Encoding.UTF8.GetByteCount(Error ?? "") + 40;

    public bool Equals(DeliveryEnded? other) =>
        other is not null && Message == other.Message && Equals(Result, other.Result) && Error == other.Error;

    public override int GetHashCode() => Message.GetHashCode();
}

/// <summary>
/// From log format 6 on: marks the start of an attempt to deliver an outbox message. The attempt counts as a crash
/// until a second note says that the process survived it.
/// </summary>
internal sealed record AttemptMarked(ActionOrdinal Message, bool Begins) : MachineNote
{
    public override int Size => 32;
}

/// <summary>Drops a feed's old changes. The leader decides, so that all replicas keep the same ones.</summary>
internal sealed record FeedTrimmed(string Feed, ActionOrdinal Through) : MachineNote
{
    public override int Size => Encoding.UTF8.GetByteCount(Feed) + 32;
}

/// <summary>An operator resumes or drops timers or outbox messages.</summary>
internal sealed record ActionOrder(bool OfOutbox, bool Drops, RaftSelection Selection) : MachineNote
{
    /// <summary>What a client of release 0.6 sends to repeat a migration. It has the effect of a release.</summary>
    public static readonly ActionOrder RetryMigration = new(false, false, RaftSelection.Named("~migration"));

    /// <summary>The order that also resumes the expiry of rows.</summary>
    public static readonly ActionOrder ResumeHeldTimers = new(false, false, RaftSelection.Held);

    const string ReleasePrefix = "~release ";

    /// <summary>The only kind of hold that this order ends; null for any other order.</summary>
    public RaftHoldKind? ReleasedKind => this is { OfOutbox: false, Drops: false, Selection.Name: { } name }
        && name.StartsWith(ReleasePrefix, StringComparison.Ordinal)
        && Enum.TryParse<RaftHoldKind>(name[ReleasePrefix.Length..], out var kind) ? kind : null;

    /// <summary>For a release of timers or of the outbox: the order that changes their rows.</summary>
    public ActionOrder? Releasing => ReleasedKind switch
    {
        RaftHoldKind.Timers => ResumeHeldTimers,
        RaftHoldKind.Outbox => new(true, false, RaftSelection.Held),
        _ => null,
    };

    public override int Size => Encoding.UTF8.GetByteCount(Selection.Name ?? "") + 24;

    /// <summary>It is stored as the resume of a timer that does not exist.</summary>
    public static ActionOrder Release(RaftHoldKind kind) =>
        new(false, false, RaftSelection.Named($"{ReleasePrefix}{kind}"));
}

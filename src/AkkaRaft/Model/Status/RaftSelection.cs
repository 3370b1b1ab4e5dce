namespace AkkaRaft;

/// <summary>The state of a timer or an outbox message.</summary>
public enum RaftActionState
{
    /// <summary>It will fire, or is being delivered.</summary>
    Pending,

    /// <summary>Paused: it is from before a restore or a forced recovery, and waits for an operator.</summary>
    Held,

    /// <summary>An outbox message that has used up its attempts, and waits for an operator.</summary>
    Failed,
}

/// <summary>Which timers or outbox messages an operator resumes or drops.</summary>
public sealed record RaftSelection : IPortableData
{
    internal const int MaxNameLength = 256;

    RaftSelection(string? name, RaftActionState state) => (Name, State) = (name, state);

    /// <summary>All that are held after a restore or a recovery, and timers that could not run.</summary>
    public static RaftSelection Held { get; } = new(null, RaftActionState.Held);

    /// <summary>All outbox messages that have used up their attempts.</summary>
    public static RaftSelection Failed { get; } = new(null, RaftActionState.Failed);

    internal string? Name { get; }

    internal RaftActionState State { get; }

    /// <summary>The timer with this name, or the outbox message with this id, in any state.</summary>
    /// <exception cref="ArgumentException">It is empty or too long.</exception>
    public static RaftSelection Named(string name) => new(Checked(name), RaftActionState.Pending);

    /// <summary>The name, or the state.</summary>
    public override string ToString() => Name ?? $"{State}".ToLowerInvariant();

    /// <summary>Validates a name. Names are stored as UTF-8, in which two invalid ones could be equal.</summary>
    internal static string Checked(string name) =>
        name is { Length: > 0 and <= MaxNameLength } && Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)) == name
            ? name
            : throw new ArgumentException($"A name or key must be valid text of 1 to {MaxNameLength} characters.");
}

/// <summary>A timer, for operators.</summary>
/// <param name="Name">Its name.</param>
/// <param name="State">Pending or held.</param>
/// <param name="CommandType">The type of its command.</param>
/// <param name="DueIn">The time until it is due; negative if it is overdue.</param>
/// <param name="Period">The interval at which it repeats; null if it fires once.</param>
public sealed record RaftTimer(string Name, RaftActionState State, string CommandType, TimeSpan DueIn, TimeSpan? Period)
{
    /// <summary>The command as it is stored, if that is JSON of at most 2 KiB.</summary>
    public string? Json { get; init; }
}

/// <summary>An undelivered outbox message, for operators.</summary>
/// <param name="Id">Its idempotency key.</param>
/// <param name="State">Pending, held or failed.</param>
/// <param name="MessageType">The type of the message.</param>
/// <param name="Key">Its ordering key, if it has one.</param>
/// <param name="RecordedAt">The time of the command that sent it.</param>
/// <param name="Error">The error of the last attempt, if the message has failed.</param>
public sealed record RaftOutboxMessage(
    string Id, RaftActionState State, string MessageType, string? Key, DateTimeOffset RecordedAt, string? Error)
{
    /// <summary>The message as it is stored, if that is JSON of at most 2 KiB.</summary>
    public string? Json { get; init; }
}

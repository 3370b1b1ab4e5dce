using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.StateMachine;

/// <summary>A leader's proposal of background work. It is evaluated like a command; the log gets its writes.</summary>
/// <param name="Leadership">The leader's term.</param>
/// <param name="ExpiresUpTo">A time that has come, in UTC ticks; null for a slice of the pass.</param>
internal sealed record IndexSlice(long Leadership, long? ExpiresUpTo = null) : MachineNote
{
    public const string ExpiryName = "~expiry";

    /// <summary>Commands and queries wait for a slice, so it is as short as a batch of commands.</summary>
    public static readonly TimeSpan UsualTime = TimeSpan.FromMilliseconds(5);

    /// <summary>Ends the hold on expiry after a restore.</summary>
    public static readonly IndexSlice Resume = new(Leadership: 0);

    /// <summary>After this time, its evaluation begins no further row.</summary>
    public TimeSpan Time { get; init; } = UsualTime;

    /// <summary>
    /// How many entries it may fill in that time. Each is a whole transaction that continues the one before it, so a
    /// log that has only the first ones is valid too.
    /// </summary>
    public int MostEntries { get; init; } = 1;

    /// <summary>The command type of its transaction.</summary>
    public string Name => ExpiresUpTo is null ? IndexCatalog.Name : ExpiryName;

    public override int Size => 0;
}

/// <summary>Node to machine, answered by <see cref="IndexReport"/>.</summary>
/// <param name="Leadership">The term, if the node leads and has applied its first entry; otherwise 0.</param>
internal sealed record ReportIndexes(long Leadership) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

/// <summary>Machine to node: the indexes as of the last applied entry, and the work that they need.</summary>
internal sealed record IndexReport(long Leadership, IReadOnlyList<RaftIndexStatus> Indexes)
    : INoSerializationVerificationNeeded, IDeadLetterSuppression
{
    public PassNeed Need { get; init; }

    /// <summary>Whether an index is unfinished, and will be ready without an operator.</summary>
    public bool IsBuilding { get; init; }

    /// <summary>When the next row expires, in UTC ticks.</summary>
    public long? NextExpiry { get; init; }

    /// <summary>What needs an operator.</summary>
    public string? Problem { get; init; }
}

using System.Text.Json.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>Describes the entry that a command handler applies: equal on every node and at every replay.</summary>
/// <param name="Index">The entry's log index. It grows with every command, but not always by one.</param>
/// <param name="Term">The term of the leader that appended it.</param>
/// <param name="Time">That leader's wall clock, in milliseconds; it never decreases along the log. Use it for
/// information only, because a leader with a wrong clock can move it far ahead. For expiry, use
/// <see cref="GroupClock"/>.</param>
public readonly record struct EntryContext(LogIndex Index, Term Term, DateTimeOffset Time)
{
    /// <summary>
    /// The time that has passed under the group's leaders, by their monotonic clocks. It never decreases along the log,
    /// and is paused while there is no leader. Between two entries at least their difference has passed, once no member
    /// runs release 0.2. A restart of all nodes loses the time since the last entry: at most a minute while a client
    /// session is open. 0 as long as a member runs a release before 0.2 (docs/formats.md).
    /// </summary>
    public TimeSpan GroupClock { get; init; }

    /// <summary>The version of the state machine that the group runs, from 1 (docs/upgrades.md).</summary>
    public int Version { get; init; }

    /// <summary>
    /// Random numbers that are equal on all nodes, and that no other cluster or restored backup repeats. They are not
    /// secret.
    /// </summary>
    /// <exception cref="InvalidOperationException">This entry's handler is not running, or the group has not switched
    /// to format 5.</exception>
    [JsonIgnore]
    public EntryRandom Random => ApplyScope.RandomOf(Index);

    /// <summary>A new Guid at each call, drawn from <see cref="Random"/>: equal on all nodes.</summary>
    /// <inheritdoc cref="Random" path="/exception" />
    public Guid NewGuid() => Random.NextGuid();

    // Omits Random, which may throw. Random has no backing field either, because applications store this type.
    bool PrintMembers(StringBuilder builder)
    {
        builder.Append(CultureInfo.CurrentCulture,
            $"Index = {Index}, Term = {Term}, Time = {Time}, GroupClock = {GroupClock}, Version = {Version}");
        return true;
    }
}

using System.Text.Json.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>What a command handler may know of its entry: equal on every node and at every replay.</summary>
/// <param name="Index">The entry's place in the log. It grows with every command, but not always by one.</param>
/// <param name="Term">The term of the leader that appended it.</param>
/// <param name="Time">That leader's wall clock then, in whole milliseconds; it never falls along the log. Use it as
/// information only, since a leader's wrong clock can put it far ahead. Let things expire by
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
    /// Random numbers that are equal on all nodes, and that no other cluster or restored backup repeats. They are no
    /// secrets.
    /// </summary>
    /// <exception cref="InvalidOperationException">This entry's handler is not running, or the group has not switched
    /// to format 5.</exception>
    [JsonIgnore]
    public EntryRandom Random => ApplyScope.RandomOf(Index);

    /// <summary>Another new Guid at each call, drawn from <see cref="Random"/>: equal on all nodes.</summary>
    /// <inheritdoc cref="Random" path="/exception" />
    public Guid NewGuid() => Random.NextGuid();

    // Without Random, which may throw. Nor may it have a field: applications store this type.
    bool PrintMembers(StringBuilder builder)
    {
        builder.Append(CultureInfo.CurrentCulture,
            $"Index = {Index}, Term = {Term}, Time = {Time}, GroupClock = {GroupClock}, Version = {Version}");
        return true;
    }
}

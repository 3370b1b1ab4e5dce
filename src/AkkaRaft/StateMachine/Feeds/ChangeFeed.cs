using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;
using System.Text.Json.Serialization;
using AkkaRaft.Actions;
using AkkaRaft.StateMachine;

namespace AkkaRaft;

/// <summary>A state machine's stream of changes, read with <c>Changes</c> (docs/change-feeds.md).</summary>
/// <typeparam name="T">The type of the changes, or their base type.</typeparam>
public sealed class ChangeFeed<T> where T : notnull
{
    readonly ActionScope _scope;

    internal ChangeFeed(ActionScope scope, string name) => (_scope, Name) = (scope, name);

    /// <summary>The name by which clients read it.</summary>
    public string Name { get; }

    /// <summary>Appends a change unless the running command fails; serialized at once, to at most 64 KiB.</summary>
    /// <exception cref="InvalidOperationException">No command handler or migration step is running.</exception>
    public void Publish(T change) => _scope.Publish(Name, change);
}

/// <summary>A change that was read from a feed.</summary>
/// <param name="Position">Store it with the result of processing the change, and resume after it.</param>
/// <param name="Time">The time of its command (<see cref="EntryContext.Time"/>).</param>
/// <param name="Value">What the handler has published.</param>
public readonly record struct Change<T>(ChangePosition Position, DateTimeOffset Time, T Value);

/// <summary>
/// A position in a group's change feeds, the same on every node. Store it as the text of <see cref="ToString"/>. The
/// default is <see cref="Beginning"/>.
/// </summary>
[JsonConverter(typeof(ChangePositionConverter))]
public readonly record struct ChangePosition : IPortableData
{
    internal ChangePosition(ulong history, ActionOrdinal ordinal) =>
        (History, Index, Ordinal) = (history, ordinal.Index, ordinal.Ordinal);

    /// <summary>Before the first change that was ever published.</summary>
    public static ChangePosition Beginning => default;

    /// <summary>The log index of the change's command. It grows along a feed.</summary>
    public long Index { get; }

    internal ulong History { get; }

    internal int Ordinal { get; }

    internal ActionOrdinal ActionOrdinal => new(Index, Ordinal);

    /// <summary>Reads the text of <see cref="ToString"/>.</summary>
    /// <exception cref="FormatException">The text is not a position.</exception>
    public static ChangePosition Parse(string text) => TryParse(text, out var position) ? position
        : throw new FormatException($"\"{text}\" is not a position of a change feed, such as {Beginning}.");

    /// <summary>Reads the text of <see cref="ToString"/>; false if it is not a position.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out ChangePosition position)
    {
        var culture = CultureInfo.InvariantCulture;
        position = default;
        if (text?.Split('-') is not [{ Length: 16 } first, var second, var third]
            || !ulong.TryParse(first, NumberStyles.AllowHexSpecifier, culture, out var history)
            || !long.TryParse(second, NumberStyles.None, culture, out var index)
            || !int.TryParse(third, NumberStyles.None, culture, out var ordinal)) return false;
        position = new ChangePosition(history, new ActionOrdinal(index, ordinal));
        return true;
    }

    /// <summary>Formats the <see cref="GroupHistory"/> id, the log index and the ordinal in that entry.</summary>
    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{History:x16}-{Index}-{Ordinal}");
}

/// <summary>
/// A feed cannot continue from a position. Read the state with a query that also returns <c>FeedPosition</c>, and
/// continue from that.
/// </summary>
[Serializable]
public sealed class ChangesUnavailableException : RaftException
{
    /// <summary>Creates the exception.</summary>
    public ChangesUnavailableException(string message, bool isOtherHistory) : base(RaftOutcome.NotApplied, message) =>
        IsOtherHistory = isOtherHistory;

    ChangesUnavailableException(SerializationInfo info, StreamingContext context) : base(info, context) =>
        IsOtherHistory = info.Read<bool>(nameof(IsOtherHistory));

    /// <summary>
    /// True if the position is from before a restore or a recovery, or of another group. False if the reader has fallen
    /// behind the retention.
    /// </summary>
    public bool IsOtherHistory { get; }
}

using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Why this build cannot do what another build may: it lacks a member, type or handler.</summary>
/// <param name="Why">A sentence that says what is missing, and what to do.</param>
internal sealed record BuildGap(string Why)
{
    /// <summary>No build closes this one: the command sends a message, and its client must retry later.</summary>
    public static readonly BuildGap FullOutbox = new("The outbox is full.");

    /// <summary>Nor this one: the command grows the state, and there is no memory for that.</summary>
    public static readonly BuildGap FullHeap = new("The heap is full.");

    /// <summary>The members that this build would drop; empty for any other gap.</summary>
    public IReadOnlyList<UnknownMember> Members { get; init; } = [];

    /// <summary>The name of the command's type, if that has no handler or cannot be read.</summary>
    public string? Command { get; init; }

    /// <summary>Why a stored value cannot be read, if that is the gap.</summary>
    public Exception? Cause { get; init; }

    /// <summary>The name of the query's type, if that has no handler or cannot be read.</summary>
    public string? Query { get; init; }

    /// <summary>Whether the gap is in a client's request, and not in stored data.</summary>
    public bool IsOfRequest { get; init; }

    /// <summary>The <see cref="Capabilities.Indexes"/> that this build would drop; empty for any other gap.</summary>
    public IReadOnlyList<string> Indexes { get; init; } = [];

    /// <summary>Whether no other build is needed, but only time: the work needs an index that is being built.</summary>
    public bool AwaitsIndex => Cause is IncompatibleStateException { IsTemporary: true };

    /// <summary>What the client is told if the command lacks only room; null for any other gap.</summary>
    public RequestRefusal? NoRoom => ReferenceEquals(this, FullOutbox) ? RequestRefusal.OutboxFull
        : ReferenceEquals(this, FullHeap) ? RequestRefusal.HeapFull : null;

    /// <summary>Exact for members and handlers. Whether a build reads a value can only be guessed.</summary>
    public bool MayBeClosedBy(Capabilities other, Capabilities mine)
    {
        if (Indexes.Count > 0) return other.Indexes.IsSupersetOf(mine.Indexes) && Indexes.Any(other.Indexes.Contains);
        if (Members.Count > 0) return Members.All(member => other.MembersOf(member.Type).Contains(member.Name));
        if (Command is not null && !MovedTypes.IsAmong(Command, other.Commands)) return false;
        if (Query is not null && !MovedTypes.IsAmong(Query, other.Members.Keys)) return false;
        return (Command is not null && !MovedTypes.IsAmong(Command, mine.Commands)) || MayReadMore(other, mine);
    }

    /// <param name="body">A client's command or query.</param>
    /// <param name="error">Why it cannot be read, or has no handler; null if it has unknown members.</param>
    /// <param name="unknown">Those members.</param>
    /// <param name="isQuery">Whether it is a query.</param>
    public static BuildGap OfRequest(Payload body, string? error, IReadOnlyList<UnknownMember>? unknown, bool isQuery)
    {
        var type = TypeNames.CurrentIn(body.Manifest);
        var gap = error is null
            ? new BuildGap($"A request has the member \"{unknown![0].Name}\" of {unknown[0].Type}, which this build "
                + "lacks.") { Members = unknown }
            : new BuildGap(error) { Command = isQuery ? null : type, Query = isQuery ? type : null };
        return gap with { IsOfRequest = true };
    }

    public static BuildGap Of(IReadOnlyList<UnknownMember> members) => new(
        $"A stored {members[0].Type} has the member \"{members[0].Name}\", which this build lacks. A change in place "
        + "keeps such a member, but a struct, a timer, a message, or an object that a command replaces or copies "
        + "cannot. "
        + $"Deploy a build that has it. If it was removed on purpose, write [Removed(\"{members[0].Name}\")] before "
        + $"the type, or set {RaftSettings.Section}.{Settings.SettingKeys.DropUnknownMembers} = on.")
        { Members = [.. members] };

    public static BuildGap Of(Exception unreadable) =>
        new($"This build cannot use a stored value: {QuotedError.WithoutOutcome(unreadable.Message)}")
            { Cause = unreadable };

    public static BuildGap OfIndexes(IReadOnlyList<string> lacking) =>
        new("This build lacks these indexes of the group, or declares them differently: "
            + $"{string.Join(", ", lacking.Select(IndexDefinition.NameIn).Distinct())}.") { Indexes = [.. lacking] };

    public static BuildGap OfHandler(string command) =>
        new($"This build has no handler for the command {command}. Deploy a build that has one.") { Command = command };

    // It has a type, a member or a member's type that this build lacks, or does not require a member (see TypeShape).
    static bool MayReadMore(Capabilities other, Capabilities mine) => other.Members.Any(type =>
        !mine.Members.TryGetValue(type.Key, out var known)
        || type.Value.Any(entry => !entry.EndsWith('!') && !known.Contains(entry))
        || known.Any(entry => entry.EndsWith('!') && !type.Value.Contains(entry)));
}

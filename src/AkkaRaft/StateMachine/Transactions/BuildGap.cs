using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Why this build cannot run a command that another build may: it lacks a member, type or handler.</summary>
/// <param name="Why">A sentence that says what is missing, and what to do.</param>
internal sealed record BuildGap(string Why)
{
    /// <summary>The members that this build would drop; empty for any other gap.</summary>
    public IReadOnlyList<UnknownMember> Members { get; init; } = [];

    /// <summary>The name of the command's type, if that has no handler or cannot be read.</summary>
    public string? Command { get; init; }

    /// <summary>Why a stored value cannot be read, if that is the gap.</summary>
    public Exception? Cause { get; init; }

    public static BuildGap Of(IReadOnlyList<UnknownMember> members) => new(
        $"A stored {members[0].Type} has the member \"{members[0].Name}\", which this build lacks and would drop. "
        + $"Deploy a build that has it. If it was removed on purpose, write [Removed(\"{members[0].Name}\")] before "
        + $"the type, or set {RaftSettings.Section}.{Settings.SettingKeys.DropUnknownMembers} = on.")
        { Members = [.. members] };

    public static BuildGap Of(Exception unreadable) =>
        new($"This build cannot run the command: {QuotedError.WithoutOutcome(unreadable.Message)}")
            { Cause = unreadable };

    public static BuildGap OfHandler(string command) =>
        new($"This build has no handler for the command {command}. Deploy a build that has one.") { Command = command };
}

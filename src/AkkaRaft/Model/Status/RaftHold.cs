using System.Text.Json;

namespace AkkaRaft;

/// <summary>Something that waits for a person, or for the end of a wait after a restore.</summary>
/// <param name="Kind">What is held.</param>
/// <param name="Subject">Names or counts it.</param>
/// <param name="Reason">Why it is held.</param>
/// <param name="Remedy">What to do.</param>
internal sealed record RaftHold(RaftHoldKind Kind, string Subject, string Reason, string Remedy)
{
    const string AfterRestore = "If this cluster replaces the original, run akkaraft holds release";

    /// <summary>The kind as the tool and the metrics spell it.</summary>
    internal string KindName => NameOf(Kind);

    /// <summary>Whether it ends by itself, and cannot be released.</summary>
    internal static bool EndsByItself(RaftHoldKind kind) => kind == RaftHoldKind.Wait;

    /// <summary>One line for logs.</summary>
    public override string ToString() => $"{KindName}: {Subject}. {Reason} {Remedy}";

    internal static string NameOf(RaftHoldKind kind) => JsonNamingPolicy.CamelCase.ConvertName($"{kind}");

    /// <summary>The holds of a group. The leader's counts come first, because a follower may lag.</summary>
    internal static List<RaftHold> Among(IEnumerable<RaftStatus> nodes) =>
    [
        .. nodes.OrderBy(node => node.Role != RaftRole.Leader).SelectMany(node => node.Holds)
            .DistinctBy(hold => (hold.Kind, hold.Kind is RaftHoldKind.Timers or RaftHoldKind.Outbox
                ? hold.Reason : hold.Subject))
            .OrderBy(hold => hold.Kind),
    ];

    internal static IEnumerable<RaftHold> Of(NodeId node, RaftActionStatus actions,
        IEnumerable<RaftIndexStatus> indexes, RaftMachineStatus machine, IEnumerable<RaftProjectionStatus> projections)
    {
        if (actions.HeldTimers > 0)
            yield return new(RaftHoldKind.Timers, $"{actions.HeldTimers} timers",
                "They may have fired before a restore or recovery, or their handler has failed or could not run.",
                $"{AfterRestore} timers. If the leader's log names a handler, first fix the cause of its failure.");
        if (actions.HeldMessages > 0)
            yield return new(RaftHoldKind.Outbox, $"{actions.HeldMessages} messages",
                "They may have been delivered before a restore or recovery.", $"{AfterRestore} outbox.");
        if (actions.FailedMessages > 0)
            yield return new(RaftHoldKind.Outbox, $"{actions.FailedMessages} failed messages",
                "They have used up their attempts.", "Fix the cause, and run akkaraft outbox retry --failed.");
        foreach (var index in indexes.Where(index => index.IsHeld))
            yield return new(RaftHoldKind.Expiry, $"the rows of \"{index.Table}\"",
                "After a restore or recovery, expiry could remove the rows that were to be recovered.",
                "Copy what you need, and run akkaraft holds release expiry. That cannot be undone.");
        foreach (var hold in projections.Select(projection => projection.ToHold()).OfType<RaftHold>())
            yield return hold;

        if (machine.HeldHandlers is { } handlers)
            yield return new(RaftHoldKind.Handlers, $"all commands of the same type as in {handlers}",
                "Leaders have died or hung in several of them.",
                "Fix the cause, and run akkaraft holds release handlers.");
        if (machine.HeldBuild is { } finding)
            yield return new(RaftHoldKind.Build, $"the build of node {node}", $"It is held because {finding}.",
                "Deploy a corrected build or the previous one, or remove the cause and run akkaraft holds release "
                + "build.");
        if (actions.RestoreWait is { } wait) yield return wait.ToHold();
    }
}

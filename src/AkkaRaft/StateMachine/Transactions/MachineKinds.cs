namespace AkkaRaft.StateMachine;

/// <summary>Decides whether a build may serve a group: both are deterministic, or both are transactional.</summary>
internal static class MachineKinds
{
    /// <param name="since">The version from which the build is transactional; null if it never is.</param>
    /// <param name="isTransactional">Whether the group is.</param>
    /// <param name="version">The version that the group runs.</param>
    /// <returns>What is wrong and what to do; null if the build fits.</returns>
    public static string? WhyNot(int? since, bool isTransactional, int version)
    {
        if (isTransactional)
            return since is not null ? null : "the group's log holds transactions, and this build's state machine is "
                + "deterministic. A group cannot switch back: derive the class from "
                + nameof(TransactionalStateMachine);
        return !(since <= version) ? null
            : $"version {version} of the group's state machine was deterministic when this data was written, and this "
            + $"build runs it as a {nameof(TransactionalStateMachine)}. To switch, leave the handlers unchanged, write "
            + $"\": base(since: N)\" after the constructor and \"Version(N);\" in it, with N = {version + 1} or the "
            + "next unused version, and deploy that to all nodes first. If the group has switched already, this data "
            + "is from before: start this node once with the build that switched (docs/deterministic-machines.md)";
    }

    /// <summary>What is wrong with a transactional machine's versions, as a predicate; null if nothing is.</summary>
    public static string? WhyInvalid(MachineDefinition machine)
    {
        if (machine.TransactionsSince is not { } since) return null;
        if (since > machine.Versions.Newest)
            return $"is transactional since version {since}, which is not declared. Add Version({since}) to its "
                + "constructor.";

        List<string> edits =
        [
            .. from version in machine.Versions.WithVersionStep
               where version > since
               select $"Write Migration({version}, step) instead of Version({version}, step). A group that has run "
                   + "the step does not run it again.",
            .. from handler in machine.Commands.Versions.Concat(machine.Queries.Versions)
               where handler.Since > since
               select since == 1
                   ? $"Remove \"since: {handler.Since}\" from the handler of {handler.Type}, and delete the type's "
                       + "older handler, if it has one."
                   : $"Write \"since: {since}\" instead of \"since: {handler.Since}\" for the handler of "
                       + $"{handler.Type}. Of its older handlers, keep those before version {since}, for a replay.",
        ];
        return edits.Count == 0 ? null
            : $"is transactional, so its handlers run only after all its steps. {string.Join(' ', edits)} Nothing was "
                + "changed. If a step is still pending on release 0.6, let it finish there first (RELEASE_NOTES.md).";
    }
}

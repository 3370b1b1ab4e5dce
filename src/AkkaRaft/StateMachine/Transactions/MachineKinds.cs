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

    /// <returns>Why a group could never switch to this build's transactions; null if it can.</returns>
    public static string? WhyInvalid(MachineStarted machine) =>
        machine.TransactionsSince is { } since && since > machine.Version
            ? $"is transactional since version {since}, which is not declared. Add Version({since}) to its constructor."
            : null;
}

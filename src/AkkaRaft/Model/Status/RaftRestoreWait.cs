namespace AkkaRaft;

/// <summary>A time after a restore or recovery in which a state machine withholds something by its own rule.</summary>
/// <param name="Subject">What waits.</param>
/// <param name="Reason">Why, as a sentence.</param>
/// <param name="Left">How much longer. As the machine declares it, this is the whole wait.</param>
internal sealed record RaftRestoreWait(string Subject, string Reason, TimeSpan Left)
{
    string Remedy => $"The wait ends by itself in {Phrase.Time(Left)}, and cannot be released. Leave the nodes "
        + "running, because only time with a leader counts, and make sure that the old nodes are stopped.";

    public RaftHold ToHold() => new(RaftHoldKind.Wait, Subject, Reason, Remedy);

    public RaftFinding ToFinding() => new(RaftCause.WaitAfterRestore,
        $"For another {Phrase.Time(Left)} after a restore or recovery, the group withholds {Subject}.",
        "That ends by itself. akkaraft holds says why.", []);
}

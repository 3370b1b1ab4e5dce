using Akka.Actor;
using AkkaRaft.Dispatch;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>
/// Periodically verifies a running node's data, so that corruption is found while memory and peers still have an intact
/// copy. It reports a fault in the log as a <see cref="NodeFault"/>; the snapshot store reports its own.
/// </summary>
internal sealed class Scrubber(Func<WalScrub> begin, IActorRef snapshots, TimeSpan first, TimeSpan interval)
    : UntypedActor, IWithTimers
{
    const int StepBytes = 256 * 1024;

    /// <summary>The pause between two steps, which limits reading to 4 MiB/s.</summary>
    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1) / 16;

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(Func<WalScrub> begin, IActorRef snapshots, TimeSpan first, TimeSpan interval) =>
        RaftDispatcher.Run(Akka.Actor.Props.Create(typeof(Scrubber), begin, snapshots, first, interval));

    protected override void PreStart() => Later(first, () => Verify(begin()));

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case Next next:
                next.Step();
                break;
            case SnapshotVerified { Next: { } offset }:
                Later(Pause, () => snapshots.Tell(new VerifySnapshot(offset, StepBytes)));
                break;
            case SnapshotVerified:
                Later(interval, () => Verify(begin()));
                break;
            case FinishJournal:
                Context.Stop(Self);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    void Verify(WalScrub log)
    {
        var fault = Step(log);
        if (fault is not null) Context.Parent.Tell(fault);
        if (fault is null or { Kind: FaultType.Rewritten } && !log.IsDone) Later(Pause, () => Verify(log));
        else Self.Tell(new SnapshotVerified(snapshots.IsNobody() ? null : 0));
    }

    static NodeFault? Step(WalScrub log)
    {
        DiskWait.Begin();
        try
        {
            return log.Step(StepBytes);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or RaftStorageException)
        {
            return new NodeFault(JournalKind.Log, FaultType.Transient, "its data could not be verified", failure);
        }
        finally
        {
            DiskWait.End();
        }
    }

    void Later(TimeSpan wait, Action step) => Timers.StartSingleTimer(nameof(Next), new Next(step), wait);

    sealed record Next(Action Step) : INoSerializationVerificationNeeded;
}

using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// Polls the highest sequence number of a journal in a database, to detect another writer or lost rows. It asks for an
/// empty replay, which every plug-in supports.
/// </summary>
internal sealed class JournalMonitor(JournalKind kind, string persistenceId, string pluginId, JournalClaim claim)
    : UntypedActor, IWithTimers
{
    /// <summary>A poll's timeout. A plug-in that takes longer was restarted, and will never answer.</summary>
    internal static readonly TimeSpan Overdue = TimeSpan.FromMinutes(1);

    readonly IActorRef _plugin = Persistence.Instance.Apply(Context.System).JournalFor(pluginId);

    (TimeSpan At, long Confirmed)? _asked;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() =>
        Timers.StartPeriodicTimer(nameof(Poll), new Poll(), TimeSpan.Zero, claim.PollInterval);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // The previous poll is still in flight.
            case Poll when _asked is var (since, confirmedThen):
                if (claim.Now - since > Overdue)
                    Context.Parent.Tell(new EndPolled(since, confirmedThen, 0,
                        new TimeoutException($"The plug-in has not answered for {Overdue.TotalSeconds} s.")));
                break;
            case Poll:
                var confirmed = claim.Confirmed(kind);
                _asked = (claim.Now, confirmed);
                _plugin.Tell(new ReplayMessages(Math.Max(1, confirmed), 0, 0, persistenceId, Self));
                break;
            case RecoverySuccess { HighestSequenceNr: var last } when _asked is var (at, known):
                _asked = null;
                Context.Parent.Tell(new EndPolled(at, known, last, null));
                break;
            case ReplayMessagesFailure { Cause: var cause } when _asked is var (at, known):
                _asked = null;
                Context.Parent.Tell(new EndPolled(at, known, 0, cause));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    sealed record Poll : INoSerializationVerificationNeeded;
}

/// <summary>Monitor to journal: the last event found, and the last one confirmed when the poll began.</summary>
internal sealed record EndPolled(TimeSpan Asked, long Confirmed, long Last, Exception? Failure)
    : INoSerializationVerificationNeeded;

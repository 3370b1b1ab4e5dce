using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>Reads the end of a shared journal repeatedly, by a replay of nothing: every plug-in answers that.</summary>
internal sealed class JournalMonitor : UntypedActor, IWithTimers
{
    /// <summary>A plug-in answers sooner, unless it was restarted.</summary>
    internal static readonly TimeSpan Overdue = TimeSpan.FromMinutes(1);

    readonly string _persistenceId;
    readonly JournalKind _kind;
    readonly JournalClaim _claim;
    readonly IActorRef _plugin;

    (TimeSpan At, long Confirmed)? _asked;

    public JournalMonitor(JournalKind kind, string persistenceId, string pluginId, JournalClaim claim)
    {
        _kind = kind;
        _persistenceId = persistenceId;
        _claim = claim;
        _plugin = Persistence.Instance.Apply(Context.System).JournalFor(pluginId);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(JournalKind kind, string persistenceId, string pluginId, JournalClaim claim) =>
        Akka.Actor.Props.Create(typeof(JournalMonitor), kind, persistenceId, pluginId, claim);

    protected override void PreStart() =>
        Timers.StartPeriodicTimer(nameof(Look), Look.Instance, TimeSpan.Zero, _claim.LookInterval);

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            // The last question is still open.
            case Look when _asked is var (since, unseen):
                if (_claim.Now - since > Overdue)
                    Context.Parent.Tell(new EndSeen(since, unseen, 0,
                        new TimeoutException($"The plug-in has not answered for {Overdue.TotalSeconds} s.")));
                break;
            case Look:
                var confirmed = _claim.Confirmed(_kind);
                _asked = (_claim.Now, confirmed);
                _plugin.Tell(new ReplayMessages(Math.Max(1, confirmed), 0, 0, _persistenceId, Self));
                break;
            case RecoverySuccess { HighestSequenceNr: var last } when _asked is var (at, known):
                _asked = null;
                Context.Parent.Tell(new EndSeen(at, known, last, null));
                break;
            case ReplayMessagesFailure { Cause: var cause } when _asked is var (at, known):
                _asked = null;
                Context.Parent.Tell(new EndSeen(at, known, 0, cause));
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    sealed record Look : INoSerializationVerificationNeeded
    {
        public static readonly Look Instance = new();
    }
}

/// <summary>JournalLookout to journal: the last event found, and the last one confirmed when it asked.</summary>
internal sealed record EndSeen(TimeSpan Asked, long Confirmed, long Last, Exception? Failure)
    : INoSerializationVerificationNeeded;

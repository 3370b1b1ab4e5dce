namespace AkkaRaft.TestKit.Invariants;

/// <summary>The list of all invariants. The TestKit's README describes them.</summary>
internal static class ClusterInvariants
{
    /// <summary>New instances of all invariants, for one run.</summary>
    public static IReadOnlyList<ClusterInvariant> All() => All(new CommittedLog());

    /// <summary>New instances for one history: the log between two forced recoveries.</summary>
    public static IReadOnlyList<ClusterInvariant> All(CommittedLog committed) =>
        [
            new ElectionSafety(),
            new LogMatching(),
            new LeaderAppendOnly(),
            new LeaderCompleteness(committed),
            new StateMachineSafety(committed),
            new CommittedNeverChanges(committed),
            new CommittedOnQuorum(committed),
            new MonotonicState(),
            new JournalOrder(),
            new ConfigurationSafety(committed),
            new ClientOracle(committed),
            new SnapshotOfCommitted(committed),
            new SnapshotOnDisk(),
            new SnapshotEqualsLog(),
            new SnapshotsKeepUp(),
            new AppliedAtMostOnce(),
            new GroupClockKeepsTime(),
            new NoClockJumpInLog(),
            new BoundedStaleness(),
            new FailuresAreFinal(committed),
            new NoDivergenceAlarm(),
            new OneCluster(),
            new TimersFireOnce(committed),
            new OutboxDelivers(committed),
            new FailedActionsAreKept(),
            new HeldAfterRecovery(committed),
            new FeedHasNoGap(),
            new EvaluationChangesNothing(),
            new NothingUncommittedIsRead(),
            new StoppedHandlersChangeNothing(),
            new NoHandlerAtApply(committed),
            new ResultsAreKept(committed),
            new MigrationsAreAtomic(committed),
            new HandlersFitState(),
            new IndexesMatchRows(),
            new DueRowsAreAbsent(),
            new KeysApplyOnce(committed),
            new ActorsKeepOrder(),
            new PromisesAreKept(),
            new NoWorkAfterDeadline(),
            new LeadershipSettles(),
        ];
}

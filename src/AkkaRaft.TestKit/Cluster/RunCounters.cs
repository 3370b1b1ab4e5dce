namespace AkkaRaft.TestKit;

/// <summary>Counts the events of runs, to show that they exercised what they were meant to.</summary>
internal sealed record RunCounters
{
    /// <summary>Runs.</summary>
    public long Runs { get; set; }

    /// <summary>Virtual time.</summary>
    public TimeSpan VirtualTime { get; set; }

    /// <summary>Messages that actors handled.</summary>
    public long Messages { get; set; }

    /// <summary>New leaders.</summary>
    public long Elections { get; set; }

    /// <summary>Followers that took their leader's process for dead, rightly or not.</summary>
    public long LeaderAlarms { get; set; }

    /// <summary>Nodes that became quiescent because their group was idle.</summary>
    public long Rests { get; set; }

    /// <summary>Committed entries.</summary>
    public long Commits { get; set; }

    /// <summary>Operations with a result.</summary>
    public long OperationsDone { get; set; }

    /// <summary>Operations that were definitely not applied.</summary>
    public long OperationsNotDone { get; set; }

    /// <summary>Operations with an unknown outcome.</summary>
    public long OperationsUnknown { get; set; }

    /// <summary>Operations that ran in a node's process.</summary>
    public long LocalOperations { get; set; }

    /// <summary>Operations that were messages to a client's actor.</summary>
    public long ActorMessages { get; set; }

    /// <summary>Times that a state machine was blocked.</summary>
    public long StateMachineStalls { get; set; }

    /// <summary>State machines that hung until their process ended.</summary>
    public long StateMachineHangs { get; set; }

    /// <summary>Times that a handler was made to throw on one replica.</summary>
    public long InjectedHandlerFailures { get; set; }

    /// <summary>Runs of transactional handlers that were stopped.</summary>
    public long StoppedHandlers { get; set; }

    /// <summary>Points of a log archive that were restored and compared.</summary>
    public long Folds { get; set; }

    /// <summary>Crashes of nodes.</summary>
    public long Crashes { get; set; }

    /// <summary>Pauses of nodes.</summary>
    public long Pauses { get; set; }

    /// <summary>Restarts of clients.</summary>
    public long ClientRestarts { get; set; }

    /// <summary>Leadership transfers that clients requested.</summary>
    public long TransfersAsked { get; set; }

    /// <summary>Leadership transfers that succeeded.</summary>
    public long TransfersDone { get; set; }

    /// <summary>Committed configurations, also joint ones and those that record a disk's new id.</summary>
    public long Reconfigurations { get; set; }

    /// <summary>Wiped disks.</summary>
    public long DisksWiped { get; set; }

    /// <summary>Nodes refused because of a wiped disk.</summary>
    public long WipedRefused { get; set; }

    /// <summary>Recoveries of a survivor.</summary>
    public long Recoveries { get; set; }

    /// <summary>Nodes that got the next release.</summary>
    public long Upgrades { get; set; }

    /// <summary>Nodes that got the older release again.</summary>
    public long Rollbacks { get; set; }

    /// <summary>Nodes that stopped because their release is too old for the group.</summary>
    public long TooOld { get; set; }

    /// <summary>Runs whose group changed to a newer state machine during the faults.</summary>
    public long VersionsRaised { get; set; }

    /// <summary>How often a leader has run the steps of a migration.</summary>
    public long MigrationAttempts { get; set; }

    /// <summary>Those attempts in which a step has thrown.</summary>
    public long FailedMigrations { get; set; }

    /// <summary>Those failed attempts whose node had passed a rehearsal of the steps.</summary>
    public long FailedAfterRehearsal { get; set; }

    /// <summary>Those attempts that the simulation has made hang.</summary>
    public long StepHangs { get; set; }

    /// <summary>Of one run: a bit for each format in which commands were committed before the faults ended.</summary>
    internal int FormatsUnderFaults { get; set; }

    /// <summary>Cut links, each direction counted.</summary>
    public long Cuts { get; set; }

    /// <summary>Changes of clocks.</summary>
    public long ClockChanges { get; set; }

    /// <summary>Truncations of followers' logs after a conflict.</summary>
    public long Truncations { get; set; }

    /// <summary>Snapshots that nodes took and stored.</summary>
    public long SnapshotsTaken { get; set; }

    /// <summary>Snapshot chunks that leaders sent.</summary>
    public long SnapshotChunks { get; set; }

    /// <summary>Followers' replies that snapshot chunks are missing.</summary>
    public long SnapshotGaps { get; set; }

    /// <summary>Leaders' snapshots that followers installed.</summary>
    public long SnapshotsInstalled { get; set; }

    /// <summary>Starts of nodes from their own snapshot.</summary>
    public long SnapshotStarts { get; set; }

    /// <summary>Compactions of logs.</summary>
    public long Compactions { get; set; }

    /// <summary>Messages between hosts.</summary>
    public long MessagesSent { get; set; }

    /// <summary>Messages between hosts that were lost, or dropped by a partition.</summary>
    public long MessagesLost { get; set; }

    /// <summary>Messages that a stalled link delayed.</summary>
    public long MessagesHeldUp { get; set; }

    /// <summary>Messages between hosts that arrived twice.</summary>
    public long MessagesDuplicated { get; set; }

    /// <summary>Events that journals stored.</summary>
    public long Writes { get; set; }

    /// <summary>Unacknowledged writes that a crash lost.</summary>
    public long WritesLost { get; set; }

    /// <summary>Unacknowledged writes that a crash kept.</summary>
    public long WritesKept { get; set; }

    /// <summary>Failed or rejected writes, and all disk operations that timed out.</summary>
    public long WritesFailed { get; set; }

    /// <summary>Failed reads of journals and snapshots.</summary>
    public long ReadErrors { get; set; }

    /// <summary>Blocks and files that were corrupted.</summary>
    public long Corruptions { get; set; }

    /// <summary>Repairs that nodes completed after they had lost entries that they may have acknowledged.</summary>
    public long Repairs { get; set; }

    /// <summary>Runs that ended waiting, because corruption had left no majority that could elect a leader.</summary>
    public long BeyondRepair { get; set; }

    /// <summary>Bootstrap attempts of auto-join.</summary>
    public long Bootstraps { get; set; }

    /// <summary>Runs with auto-join that ended waiting, because a majority of the voters had lost its disks.</summary>
    public long MajoritiesLost { get; set; }

    /// <summary>Commands whose failure a committed entry records.</summary>
    public long FailedCommands { get; set; }

    /// <summary>Committed commands and transactions that came in fragments.</summary>
    public long LargeCommands { get; set; }

    /// <summary>Batches of commands that have reached a node as one block.</summary>
    public long PackedBatches { get; set; }

    /// <summary>Runs of commands that leaders have sent, whole or in part.</summary>
    public long RunsSent { get; set; }

    /// <summary>Those of them that were cut.</summary>
    public long RunsCut { get; set; }

    /// <summary>Committed transactions.</summary>
    public long Transactions { get; set; }

    /// <summary>Committed transactions for which no handler ran: duplicates and obsolete firings.</summary>
    public long SkippedTransactions { get; set; }

    /// <summary>Committed commands that got the earlier result of their idempotency key.</summary>
    public long RepeatedKeys { get; set; }

    /// <summary>Committed transactions that build or verify indexes.</summary>
    public long IndexSlices { get; set; }

    /// <summary>Committed transactions that remove expired rows.</summary>
    public long ExpirySlices { get; set; }

    /// <summary>Comparisons of the replicas by the group itself.</summary>
    public long StateChecks { get; set; }

    /// <summary>Committed entries that fire a timer.</summary>
    public long TimersFired { get; set; }

    /// <summary>Outbox messages that have reached their receiver, repeats included.</summary>
    public long Deliveries { get; set; }

    /// <summary>Answers that watchers have received.</summary>
    public long WatchedAnswers { get; set; }

    /// <summary>Events whose commands a projection has applied.</summary>
    public long EventsProjected { get; set; }

    /// <summary>Changes that readers of feeds have received.</summary>
    public long ChangesRead { get; set; }

    internal void Add(RunCounters run)
    {
        VirtualTime += run.VirtualTime;
        AddCounts(this, run);
    }

    /// <summary>Adds every public property of type long.</summary>
    internal static void AddCounts<T>(T sum, T other)
    {
        foreach (var counter in typeof(T).GetProperties().Where(property => property.PropertyType == typeof(long)))
            counter.SetValue(sum, (long)counter.GetValue(sum)! + (long)counter.GetValue(other)!);
    }

    internal void Count(LogEntry committed, Invariants.EvaluatedTransaction? transaction)
    {
        if (transaction is not null) Transactions++;
        if (transaction is { IsSkipped: true }) SkippedTransactions++;
        if (transaction is { Repeats: not null }) RepeatedKeys++;
        if (transaction is { HasFailed: true }) FailedCommands++;
        if (transaction is { Cause: TimerFired }) TimersFired++;
        if (committed is NoteEntry { Note: FailureRecord record }) FailedCommands += record.Commands.Count;
        if (committed is CommandEntry { Command.Manifest: StateMachine.IndexCatalog.Name }) IndexSlices++;
        if (committed is CommandEntry { Command.Manifest: StateMachine.IndexSlice.ExpiryName }) ExpirySlices++;
        if (committed is NoteEntry { Note: CheckEnded }) StateChecks++;
        if (committed is NoteEntry { Note: TimerFired }) TimersFired++;
        if (committed is CommandEntry entry && PayloadReference.In(entry.Command) is not null) LargeCommands++;
    }

    internal void Count(StateMachine.MigrationEvaluated migration, bool wasRehearsed)
    {
        MigrationAttempts++;
        if (migration.Failure is not null) FailedMigrations++;
        if (migration.Failure is not null && wasRehearsed) FailedAfterRehearsal++;
    }

    internal void Count(Effect effect)
    {
        if (effect is SendSnapshotChunk { Length: > 0 }) SnapshotChunks++;
        if (effect is RestoreMachine) SnapshotsInstalled++;
        if (effect is CompactLog) Compactions++;
        if (effect is Send { Message: InstallSnapshotReply { Outcome: InstallOutcome.Gap } }) SnapshotGaps++;
        if (effect is PersistFloor { Floor: null }) Repairs++;
        if (effect is not Send { Message: AppendEntries append }) return;
        foreach (var part in append.Entries.Parts())
        {
            if (part.Holder is not EntryRun run) continue;
            RunsSent++;
            if (part.Count < run.Count) RunsCut++;
        }
    }

    internal void Count(OperationOutcome outcome)
    {
        if (outcome == OperationOutcome.Done) OperationsDone++;
        else if (outcome == OperationOutcome.NotDone) OperationsNotDone++;
        else OperationsUnknown++;
    }

    internal void Add(DiskCounters disk)
    {
        Writes += disk.Events;
        WritesLost += disk.Lost;
        WritesKept += disk.KeptWhole + disk.KeptPrefix;
        WritesFailed += disk.Failed + disk.Rejected + disk.TimedOut;
        ReadErrors += disk.ReadErrors;
    }

    /// <summary>One line.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture,
        $"{Runs} runs, {VirtualTime.TotalSeconds:0} virtual s, {Messages} messages handled, {Elections} elections, "
        + $"{LeaderAlarms} alarms of a dead leader, "
        + $"{Rests} times quiescent, {Commits} commits, operations {OperationsDone} done {OperationsNotDone} not done "
        + $"{OperationsUnknown} unknown, {LocalOperations} in a node's process, {ActorMessages} told to an actor, "
        + $"{StateMachineStalls} state machine stalls, {StateMachineHangs} hangs, "
        + $"{InjectedHandlerFailures} injected handler failures, {StoppedHandlers} stopped handlers, "
        + $"{Crashes} crashes, {Pauses} pauses, {ClientRestarts} client restarts, {TransfersAsked} transfers "
        + $"asked {TransfersDone} done, {Reconfigurations} reconfigurations, {DisksWiped} disks wiped {WipedRefused} "
        + $"refused, {Recoveries} recoveries, {Bootstraps} bootstrap attempts {MajoritiesLost} majorities lost, "
        + $"{Upgrades} upgrades {Rollbacks} rolled back {TooOld} too old {VersionsRaised} versions raised, "
        + $"{MigrationAttempts} migration attempts {FailedMigrations} failed "
        + $"{FailedAfterRehearsal} of them after a rehearsal {StepHangs} hung, "
        + $"{Corruptions} corruptions {Repairs} repairs {BeyondRepair} runs beyond repair, {FailedCommands} failed and "
        + $"{LargeCommands} large commands, {StateChecks} state checks, {TimersFired} timers fired, "
        + $"{Transactions} transactions {RepeatedKeys} repeated keys {SkippedTransactions} skipped, "
        + $"{PackedBatches} packed batches, {RunsSent} runs of commands sent {RunsCut} cut, "
        + $"{IndexSlices} index slices {ExpirySlices} expiry slices, "
        + $"{Deliveries} deliveries, {ChangesRead} changes read, {Folds} folds, {Cuts} cuts, "
        + $"{WatchedAnswers} watched answers, {EventsProjected} projected events, "
        + $"{ClockChanges} clock changes, "
        + $"{Truncations} truncations, snapshots {SnapshotsTaken} taken {SnapshotChunks} chunks sent {SnapshotGaps} "
        + $"gaps {SnapshotsInstalled} installed {SnapshotStarts} started from {Compactions} compactions, network "
        + $"{MessagesSent} sent {MessagesLost} lost {MessagesHeldUp} delayed {MessagesDuplicated} duplicated, disk "
        + $"{Writes} writes {WritesLost} lost {WritesKept} kept {WritesFailed} failed {ReadErrors} read errors");
}

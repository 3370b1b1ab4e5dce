namespace AkkaRaft.Simulation.Tests.Invariants;

/// <summary>The invariants in a transactional group, whose first entry says so.</summary>
public sealed class TransactionInvariantTests
{
    static readonly Payload Deposit = Entries.Command("deposit");
    static readonly Payload Keyed = new IdempotentPayload(7, Deposit).ToPayload();
    static readonly Payload Receipt = Entries.Command("receipt");

    World _world = null!;

    [Theory]
    [InlineData(2UL, 1UL, "a", "other rows"), InlineData(1UL, 2UL, "a", "other sessions")]
    [InlineData(1UL, 1UL, "b", "changed a field")]
    public void An_evaluation_that_leaves_a_change_is_reported(ulong rows, ulong sections, string state, string what)
    {
        var before = new ReplicaImage(1, 1, "a");
        Begin(_ => new EvaluationChangesNothing());

        _world.Tells(invariant => invariant.OnEvaluated(_world[1], before, before, _world.View)).ShouldHold();
        _world.Tells(invariant => invariant.OnEvaluated(_world[1], before, new(rows, sections, state), _world.View))
            .ShouldBreak(what);
    }

    [Theory, InlineData(false, false), InlineData(true, true)]
    public void A_stopped_handler_that_succeeds_or_writes_is_reported(bool hasFailed, bool hasEffects)
    {
        Begin(_ => new StoppedHandlersChangeNothing());

        Stopped(new() { HasFailed = true }).ShouldHold();
        Stopped(new() { HasFailed = hasFailed, HasEffects = hasEffects }).ShouldBreak("has stopped a handler");

        World Stopped(EvaluatedTransaction transaction) =>
            _world.Tells(invariant => invariant.OnStopped(_world[1], transaction, _world.View));
    }

    [Fact]
    public void A_handler_that_runs_to_apply_a_transaction_is_reported()
    {
        Begin(committed => new NoHandlerAtApply(committed));
        var entry = Commit(new());

        _world.ShouldHold().Tells(invariant => invariant.OnHandlerRuns(_world[1], entry, _world.View))
            .ShouldBreak("runs a handler to apply entry 2/1");
    }

    [Fact]
    public void A_command_in_the_log_of_a_transactional_group_is_reported()
    {
        Begin(committed => new NoHandlerAtApply(committed));
        Append(World.CommandAt(2, 1)).ShouldBreak("needs a handler", "since index 1");
    }

    [Fact]
    public void A_transaction_at_another_index_than_it_was_evaluated_for_is_reported()
    {
        Begin(committed => new NoHandlerAtApply(committed));
        Append(Commit(new()) with { Id = World.Entry(3, 1) }).ShouldBreak("entry 3/1", "no leader has evaluated");
    }

    [Fact]
    public void A_transaction_in_a_deterministic_group_is_reported()
    {
        Begin(committed => new NoHandlerAtApply(committed), isTransactional: false);
        Commit(new());
        _world.ShouldBreak("in a deterministic group");
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_replica_without_the_rows_that_the_handler_left_is_reported(bool restores)
    {
        Begin(committed => new ResultsAreKept(committed));
        var entry = Commit(new() { Rows = 5 });
        Append(new NoOpEntry(World.Entry(3, 1), DateTimeOffset.UnixEpoch));
        (_world[1].Rows, _world[2].Rows) = (_ => 5, _ => 6);

        Reaches(1).ShouldHold();
        Reaches(2).ShouldBreak("node 2", "entry 2/1", restores ? "restored" : "applied");

        World Reaches(int node) => !restores ? _world.Applies(node, entry)
            : _world.Tells(invariant => invariant.OnRestored(_world[node], World.Entry(3, 1), _world.View));
    }

    [Fact]
    public void A_client_that_gets_the_result_of_another_run_of_the_handler_is_reported()
    {
        Begin(committed => new ResultsAreKept(committed));
        var done = new Operation(1, 1, "deposit", false, TimeSpan.Zero, TimeSpan.Zero, OperationOutcome.Done, Receipt,
            Commit(new() { Result = Receipt }).Index);

        _world.Ends(done).ShouldHold();
        _world.Ends(done with { Output = Entries.Command("other") }).ShouldBreak("not the result", "index 2");
    }

    [Fact]
    public void A_key_may_be_applied_after_a_failure_be_repeated_and_be_applied_again_when_it_has_expired()
    {
        Begin(committed => new KeysApplyOnce(committed));
        Commit(new() { Command = Keyed, HasFailed = true });
        var first = Commit(new() { Command = Keyed, Result = Receipt });
        Commit(new() { Command = Keyed, Result = Receipt, Repeats = first.Index });
        Commit(new() { Command = Keyed }, seconds: 10);
        _world.ShouldHold();
    }

    [Fact]
    public void A_key_that_is_applied_again_before_it_has_expired_is_reported()
    {
        Begin(committed => new KeysApplyOnce(committed));
        Commit(new() { Command = Keyed });
        Commit(new() { Command = Keyed }, seconds: 9);
        _world.ShouldBreak("entry 3/1", "applied at index 2");
    }

    [Fact]
    public void A_repeat_with_the_result_of_another_user_is_reported()
    {
        Begin(committed => new KeysApplyOnce(committed));
        var first = Commit(new() { Command = Keyed, KeyOwner = 2, Result = Receipt });
        Commit(new() { Command = Keyed, KeyOwner = 6, Result = Receipt, Repeats = first.Index });
        _world.ShouldBreak("does not have the result");
    }

    [Theory, InlineData(1, "receipt"), InlineData(2, "other"), InlineData(2, null)]
    public void A_repeat_with_another_index_or_result_is_reported(long index, string? result)
    {
        Begin(committed => new KeysApplyOnce(committed));
        Commit(new() { Command = Keyed, Result = Receipt });
        var repeated = result is null ? null : Entries.Command(result);
        Commit(new() { Command = Keyed, Result = repeated, Repeats = new LogIndex(index) });
        _world.ShouldBreak("does not have the result");
    }

    [Fact]
    public void A_transaction_for_a_command_that_was_refused_is_reported_unless_it_is_skipped_or_failed()
    {
        Begin(committed => new ClientOracle(committed));
        _world.Begins(1, "deposit").Ends(1, OperationOutcome.NotDone);
        Commit(new() { Command = Deposit, IsSkipped = true });
        Commit(new() { Command = Deposit, HasFailed = true });
        _world.ShouldHold();

        Commit(new() { Command = Deposit });
        _world.ShouldBreak("definitely not applied");
    }

    [Fact]
    public void A_transaction_that_failed_and_is_acknowledged_is_reported()
    {
        Begin(committed => new FailuresAreFinal(committed));
        _world.Ends(1, OperationOutcome.Done, Commit(new() { HasFailed = true }).Index.Value).ShouldBreak("it failed");
    }

    [Fact]
    public void Two_transactions_for_one_firing_are_reported()
    {
        Begin(committed => new TimersFireOnce(committed));
        TakesEffectTwice(new TimerFired("t", new LogIndex(1), 0)).ShouldBreak("timer t at index 3", "ran at 2");
    }

    [Fact]
    public void Two_transactions_for_one_delivery_are_reported()
    {
        Begin(committed => new OutboxDelivers(committed));
        TakesEffectTwice(new DeliveryEnded(new ActionOrdinal(1, 0), null, null)).ShouldBreak("was applied at 2");
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_failure_that_consumes_a_timer_or_a_result_is_reported(bool isTimer)
    {
        MachineNote cause = isTimer ? new TimerFired("t", new LogIndex(1), 0)
            : new DeliveryEnded(new ActionOrdinal(1, 0), null, null);
        Begin(_ => new FailedActionsAreKept());

        Appends(new() { Cause = cause, HasFailed = true, IsRefused = true }).ShouldHold();
        Appends(new() { Cause = cause, HasFailed = true }).ShouldBreak("although its handler has failed");

        World Appends(EvaluatedTransaction transaction) =>
            _world.Wants(1, new AppendToLog(1, _world[1].State!.Log.Last, [Commit(transaction)]));
    }

    World TakesEffectTwice(MachineNote cause)
    {
        foreach (var entry in (CommandEntry[])[Commit(new() { Cause = cause }), Commit(new() { Cause = cause })])
            _world.ShouldHold().Tells(invariant => invariant.OnTakesEffect(_world[1], entry, _world.View));
        return _world;
    }

    void Begin(Func<CommittedLog, ClusterInvariant> invariant, bool isTransactional = true)
    {
        _world = new World(invariant).Start(1, term: 1);
        _world.View.Transactions.KeyRetention = 10.Seconds();
        Append(new NoOpEntry(World.Entry(1, 1), DateTimeOffset.UnixEpoch) { IsTransactional = isTransactional });
    }

    CommandEntry Commit(EvaluatedTransaction transaction, int seconds = 0)
    {
        var entry = new CommandEntry(World.Entry(_world[1].State!.Log.Last.Index.Value + 1, 1),
            DateTimeOffset.UnixEpoch, new Payload(Payload.TransactionId, "deposit", "writes"u8.ToArray()))
            { Moment = new LogMoment(Formats.Newest, seconds.Seconds()) };
        _world.View.Transactions.Add(entry.Id, null, entry.Command, transaction);
        Append(entry);
        return entry;
    }

    World Append(LogEntry entry) => _world.Takes(1, _world[1].State!.Log.Last, entry).Commits(1, entry.Index.Value);
}

using AkkaRaft.StateMachine;
using AkkaRaft.TestKit.Testing;

namespace AkkaRaft.Simulation.Tests.Machines;

public sealed class IdempotencyKeyTests : IDisposable
{
    static readonly TimeSpan Day = TimeSpan.FromHours(24);

    readonly MachineTester<Till> _till = new();

    public sealed record Charge(int Amount) : IRaftCommand<int>;

    public sealed record Refund(int Amount) : IRaftCommand<int>;

    public sealed record Split(Dictionary<string, int> Shares, HashSet<string> Tags) : IRaftCommand<int>;

    public sealed record Print(int Bytes) : IRaftCommand<byte[]>;

    public sealed record Total : IRaftQuery<int>;

    [Formerly("AkkaRaft.Simulation.Tests.Machines.IdempotencyKeyTests+Charge")]
    public sealed record NewCharge(int Amount, string? Note = null) : IRaftCommand<int>;

    public sealed class Till : TransactionalStateMachine
    {
        public Till()
        {
            var total = Cell("total", 0);
            Command((Charge charge) => (total.Value += charge.Amount) is var sum && IsOpen ? sum
                : throw new RequestRefusedException("The till is closed."));
            Command((Refund refund) => total.Value -= refund.Amount);
            Command((Split split) =>
            {
                total.Value += split.Shares.Values.Sum();
                split.Shares.Clear();
                return total.Value;
            });
            Command((Print print) =>
            {
                total.Value++;
                return new byte[print.Bytes];
            });
            Query((Total _) => total.Value);
        }

        public bool IsOpen { get; set; } = true;
    }

    public sealed class NewTill : TransactionalStateMachine
    {
        public NewTill()
        {
            var total = Cell("total", 0);
            Command((NewCharge charge) => total.Value += charge.Amount);
        }
    }

    public sealed class SwitchingTill : TransactionalStateMachine
    {
        public SwitchingTill() : base(since: 2)
        {
            Version(2);
            Command((Charge charge) => charge.Amount);
        }
    }

    public void Dispose() => _till.Dispose();

    [Fact]
    public void A_repeat_gets_the_first_result_and_changes_nothing()
    {
        Charged("a").ShouldBe(10);
        Charged("b").ShouldBe(20);

        Charged("a").ShouldBe(10);

        _till.Query(new Total()).ShouldBe(20);
        _till.Apply(new Charge(10).WithIdempotencyKey("a", scope: "bob")).ShouldBe(30);
    }

    [Fact]
    public void The_same_key_with_another_value_or_type_is_rejected()
    {
        Charged("a");

        foreach (var other in new IRaftCommand<int>[] { new Charge(11), new Refund(10) })
            Should.Throw<CommandRejectedException>(() => _till.Apply(other.WithIdempotencyKey("a")))
                .KeyError.ShouldBe(IdempotencyKeyError.Reused);

        (Charged("a"), _till.Query(new Total())).ShouldBe((10, 10));
    }

    [Fact]
    public void The_order_of_a_dictionary_or_set_and_a_handler_that_changes_its_command_cause_no_mismatch()
    {
        _till.Apply(new Split(new() { ["x"] = 1, ["y"] = 2 }, ["p", "q"]).WithIdempotencyKey("a")).ShouldBe(3);

        _till.Apply(new Split(new() { ["y"] = 2, ["x"] = 1 }, ["q", "p"]).WithIdempotencyKey("a")).ShouldBe(3);
    }

    [Fact]
    public void A_build_that_has_renamed_and_extended_the_command_recognizes_its_repeat_and_so_does_a_rollback()
    {
        Charged("a");
        using var next = new MachineTester<NewTill>();
        next.Restore(_till.Snapshot());

        next.Apply(new NewCharge(10, "a note").WithIdempotencyKey("a")).ShouldBe(10);
        next.Apply(new NewCharge(10, "a note").WithIdempotencyKey("b")).ShouldBe(20);

        _till.Restore(next.Snapshot());
        Charged("b").ShouldBe(20);
    }

    [Fact]
    public void A_refusal_is_rolled_back_and_leaves_no_key()
    {
        _till.Machine.IsOpen = false;
        Should.Throw<RequestRefusedException>(() => Charged("a")).Message.ShouldBe("The till is closed.");
        _till.Machine.IsOpen = true;

        Charged("a").ShouldBe(10);
    }

    [Fact]
    public void A_key_lasts_for_its_retention_through_a_restore_and_no_longer()
    {
        Charged("a");
        _till.AdvanceTime(Day - TimeSpan.FromMilliseconds(1));
        Charged("b");
        _till.RestoreBackup(_till.Snapshot());
        Charged("a").ShouldBe(10);

        _till.AdvanceTime(TimeSpan.FromMilliseconds(1));

        (Charged("a"), Charged("b")).ShouldBe((30, 20));
    }

    [Fact]
    public void A_key_that_is_used_again_before_its_eviction_gets_a_whole_new_retention()
    {
        Charged("a");
        _till.AdvanceTime(Day - TimeSpan.FromMilliseconds(1));
        Charged("b");   // finds nothing to evict, so the next command does not search
        _till.AdvanceTime(TimeSpan.FromMilliseconds(1));
        Charged("a").ShouldBe(30);

        _till.AdvanceTime(TimeSpan.FromHours(1));
        Charged("c");

        Charged("a").ShouldBe(30);
    }

    [Fact]
    public void Expired_keys_leave_the_state()
    {
        var empty = _till.Snapshot().Length;
        for (var i = 0; i < 200; i++) Charged($"old-{i}");
        var full = _till.Snapshot().Length;
        _till.AdvanceTime(Day);

        for (var i = 0; i < 4; i++) Charged($"new-{i}");

        _till.Snapshot().Length.ShouldBeLessThan(empty + (full / 20));
    }

    [Fact]
    public void At_the_byte_limit_new_keys_are_refused_and_none_is_forgotten()
    {
        using var till = new MachineTester<Till> { Limits = RaftSettings.Default.WithIdempotencyMaxBytes(1000) };
        int Charge(string? key) => till.Apply(new Charge(1).WithIdempotencyKey(key));
        var stored = 0;

        Should.Throw<OverloadedException>(() =>
        {
            while (stored < 100) stored = Charge($"{stored}");
        }).Message.ShouldContain("idempotency.max-bytes = 1000");

        stored.ShouldBeInRange(5, 10);
        for (var i = 0; i < stored; i++) Charge($"{i}").ShouldBe(i + 1);
        Charge(null).ShouldBe(stored + 1);
        till.AdvanceTime(Day);
        Charge("new").ShouldBe(stored + 2);
    }

    [Fact]
    public void A_result_that_is_too_large_to_store_still_is_not_applied_twice()
    {
        using var till = new MachineTester<Till> { Limits = RaftSettings.Default.WithMaxPayloadSize(1 << 20) };
        var print = new Print(300_000).WithIdempotencyKey("a");
        till.Apply(print).Length.ShouldBe(300_000);

        Should.Throw<ResultUnavailableException>(() => till.Apply(print)).Outcome.ShouldBe(RaftOutcome.Applied);

        till.Query(new Total()).ShouldBe(1);
    }

    [Fact]
    public void Each_user_has_own_keys_also_if_they_are_derived_as_text()
    {
        RequestKey[] keys = [new("1", "ann"), new("1", "bob"), new("1", "ann")];

        keys.Select(key => _till.Apply(new Charge(1).WithIdempotencyKey(key))).ToList().ShouldBe([1, 2, 1]);
        keys.Select(key => _till.Apply(new Charge(1).WithIdempotencyKey($"{key}-fee"))).ToList().ShouldBe([3, 4, 3]);
    }

    [Fact]
    public void Copies_in_one_batch_and_behind_an_unapplied_one_run_once()
    {
        var codec = TesterSystem.NewTypes().Codec;
        codec.Admit([typeof(Charge)]);
        var command = new IdempotentPayload(7, codec.Encode(new Charge(10), Formats.Newest)).ToPayload();
        var (replica, moment) = (_till.Machine.Replica, new LogMoment(Formats.Newest, TimeSpan.Zero));
        var first = _till.Machine.Replicated.Applied.Next;
        List<LogEntry> log = [];

        foreach (var copies in new[] { 2, 1 })
        {
            var basis = new BatchBasis(new EntryId(first + log.Count, new Term(1)), _till.Time, moment);
            var batch = replica.Evaluator.Evaluate(new EvaluateBatch(basis, [.. log],
                [.. Enumerable.Range(1, copies).Select(id => new Candidate(new Proposal(id, command)))],
                EvaluationRules.Unfragmented));
            log.AddRange(batch.Entries.Select((entry, i) =>
                Proposals.EntryOf(entry, basis.IdAt(i), _till.Time, moment) with { Moment = moment }));
        }

        var results = replica.Entries.Apply([.. log.Select(entry => new CommittedEntry(entry, true))]).Results;
        results.Select(result => (codec.Decode(result.Value!), result.AppliedAt ?? result.Entry.Index))
            .ShouldBe(Enumerable.Repeat(((object)10, first), 3));
        _till.Query(new Total()).ShouldBe(10);
    }

    [Fact]
    public void A_deterministic_machine_rejects_a_key_until_it_has_switched()
    {
        using var never = new MachineTester<Workbench>();
        using var later = new MachineTester<SwitchingTill>(version: 1);

        Should.Throw<CommandRejectedException>(() => never.Apply(new Run().WithIdempotencyKey("a")))
            .KeyError.ShouldBe(IdempotencyKeyError.Unsupported);
        Should.Throw<CommandNotAgreedException>(() => later.Apply(new Charge(1).WithIdempotencyKey("a")));
        later.Upgrade();
        later.Apply(new Charge(1).WithIdempotencyKey("a")).ShouldBe(1);
    }

    int Charged(string key) => _till.Apply(new Charge(10).WithIdempotencyKey(key));
}

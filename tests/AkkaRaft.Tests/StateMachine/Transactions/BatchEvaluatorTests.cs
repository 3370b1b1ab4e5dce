using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class BatchEvaluatorTests : CodecTest
{
    readonly BareLeader _leader;

    public BatchEvaluatorTests() => _leader = new BareLeader(new PayloadTypes(ActorSystem));

    Proposal Append(string text) => _leader.Command(() => _leader.Texts[1] = _leader.Texts.GetValueOrDefault(1) + text);

    [Fact]
    public void Each_handler_sees_the_writes_before_it_and_the_evaluation_leaves_the_state_unchanged()
    {
        _leader.Run(() => _leader.Texts[1] = _leader.Texts[2] = _leader.Texts[3] = "old");
        var before = _leader.Snapshot();

        _leader.Evaluate(Append("a"), _leader.Command(() => _leader.Texts.Remove(2)), Append("b"),
            _leader.Command(() =>
            {
                _leader.Texts.Clear();
                _leader.Actions.SetTimer("timer", _leader.Handler(_ => null), isHeld: true);
                _leader.Actions.Publish("feed", "change");
                _leader.Actions.Send("message", null);
                return null;
            }), Append("c"));

        _leader.Snapshot().ShouldBe(before);
        _leader.Commit().Select(_leader.Decode).ShouldBe(["olda", true, "oldab", null, "c"]);
        _leader.Texts.Values.ShouldBe(["c"]);
        (_leader.State.View.Timers.All.Count, _leader.State.View.Outbox.Rows.Count, _leader.State.View.Count)
            .ShouldBe((1, 1, 3));
    }

    [Fact]
    public void A_batch_sees_the_batches_that_are_not_applied_yet()
    {
        _leader.Evaluate(Append("a"));
        _leader.Evaluate(Append("b"));
        _leader.Evaluate(Append("c"));

        _leader.Texts.ShouldBeEmpty();
        _leader.Commit().Select(_leader.Decode).ShouldBe(["a", "ab", "abc"]);
    }

    [Fact]
    public void A_failure_is_an_entry_and_rolls_back_only_its_own_command()
    {
        var batch = _leader.Evaluate(Append("a"), _leader.Command(() =>
        {
            _leader.Texts[1] = "lost";
            _leader.Actions.Send("lost", null);
            throw new TypeInitializationException("Fees", new FormatException());
        }), Append("b"));

        batch.Failures.ShouldHaveSingleItem().Entry.ShouldBe(batch.Basis.IdAt(1));
        var results = _leader.Commit();
        results[1].Failure!.Effect.ShouldBe(FailureEffect.RolledBack);
        (_leader.Texts[1], _leader.State.View.Count).ShouldBe(("ab", 0));
    }

    [Fact]
    public void A_result_that_no_caller_could_get_fails_its_command()
    {
        _leader.Run(() => new { Text = _leader.Texts[1] = "lost" }).Failure!.Message.ShouldContain("serialized");
        _leader.Run(() => Task.FromResult(_leader.Texts[1] = "lost")).Failure!.Message.ShouldContain("asynchronous");

        _leader.Texts.ShouldBeEmpty();
    }

    [Fact]
    public void Running_out_of_memory_within_a_write_is_a_fault_of_the_node() =>
        Should.Throw<StateMachineFailedException>(
            () => _leader.Evaluate(_leader.Command(() => _leader.Scope.TornWrite = new InsufficientMemoryException())))
            .Message.ShouldContain("ran out of memory");

    [Fact]
    public void A_build_without_the_tables_types_and_handlers_applies_the_same_bytes()
    {
        _leader.Run(() => _leader.Purses[1] = _leader.Till.Value = new Purse { Coins = Random.Shared.Next() });
        _leader.Run(() =>
        {
            _leader.Texts[1] = Guid.NewGuid().ToString();
            _leader.Texts[2] = null!;
            _leader.Actions.SetTimer("timer", _leader.Handler(_ => null), isHeld: true);
            _leader.Actions.Publish("feed", "change");
            return _leader.Actions.Send("message", "key");
        });
        var older = new BareLeader(new PayloadTypes(ActorSystem), declares: false);

        older.Apply(_leader.Log[1..]);

        older.Snapshot().ShouldBe(_leader.Snapshot());
    }

    [Fact]
    public void A_batch_ends_after_its_time_its_size_an_agreement_and_an_order()
    {
        var slow = _leader.Command(() =>
        {
            _leader.Spend(TimeSpan.FromMilliseconds(3));
            return null;
        });
        var order = new Proposal { Note = new ActionOrder(false, true, RaftSelection.Named("timer")) };
        _leader.Rules = EvaluationRules.Unfragmented;
        var large = _leader.Command(() => (_leader.Texts[1] = new string('x', 600_000)).Length);

        EndOf(slow, slow, slow).ShouldBe((2, false));
        EndOf(large, large, large).ShouldBe((2, true));
        EndOf(Append("a"), new Proposal { Agreement = Capabilities.None }, Append("b")).ShouldBe((2, true));
        EndOf(new Proposal { Note = CheckBegun.Instance }, order, slow).ShouldBe((2, true));

        (int, bool) EndOf(params Proposal[] proposals)
        {
            var batch = _leader.Evaluate(proposals);
            _leader.Unapplied.Clear();
            return (batch.Entries.Count, batch.IsBarrier);
        }
    }

    [Fact]
    public void The_rows_that_unapplied_batches_replace_count_toward_a_barrier()
    {
        _leader.Rules = EvaluationRules.Unfragmented;
        foreach (var key in new[] { 1, 2 }) _leader.Run(() => (_leader.Texts[key] = new string('x', 9 << 20)).Length);

        _leader.Evaluate(_leader.Command(() => _leader.Texts.Remove(1))).IsBarrier.ShouldBeFalse();
        _leader.Evaluate(_leader.Command(() => _leader.Texts.Remove(2))).IsBarrier.ShouldBeTrue();
    }

    [Theory, InlineData(10_000, 10_000), InlineData(10_000, 50_000), InlineData(10_000, 1)]
    public void A_large_transaction_runs_again_at_its_final_index_on_a_fresh_command(int first, int later)
    {
        var runs = 0;
        var command = _leader.Handler(command =>
        {
            command.Visits.Add(1);
            _leader.Texts.Add(2, new string('x', ++runs == 1 ? first : later));
            _leader.Actions.Publish("feed", "change");
            return $"{_leader.Scope.Entry!.Value.Index} {command.Visits.Count}";
        });

        var batch = _leader.Evaluate([new Candidate(Append("a")), new Candidate(_leader.Command(command), command)]);

        batch.IsBarrier.ShouldBeTrue();
        _leader.Unapplied.ShouldAllBe(entry => entry.Size < 4096);
        var result = _leader.Commit()[1];
        _leader.Decode(result).ShouldBe($"{result.Entry.Index} 1");
        ActionOrdinal.Of(_leader.State.View.Feeds["feed"].Rows.Scan().Single().Key).Index
            .ShouldBe(result.Entry.Index.Value);
        (_leader.Texts[1], _leader.Texts[2].Length).ShouldBe(("a", later));
    }

    [Fact]
    public void Fragments_that_a_later_leader_keeps_change_nothing()
    {
        _leader.Evaluate(Append("a"), Append(new string('x', 10_000)));
        _leader.Unapplied.RemoveAt(_leader.Unapplied.Count - 1);
        _leader.Commit();

        _leader.Run(() => _leader.Texts[1] += new string('y', 5000));

        _leader.Texts[1].ShouldBe($"a{new string('y', 5000)}");
    }
}

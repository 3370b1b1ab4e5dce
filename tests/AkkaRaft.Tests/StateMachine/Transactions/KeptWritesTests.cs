using System.Collections.Immutable;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Transactions;

public sealed class KeptWritesTests : CodecTest
{
    const int Keys = 150;

    readonly BareLeader _leader;

    public KeptWritesTests() => _leader = new BareLeader(new PayloadTypes(ActorSystem));

    StoredTable Texts => _leader.Tables.Schema.Find("texts")!;

    [Fact]
    public void A_leader_writes_a_row_once_also_if_its_entry_is_compressed()
    {
        var batch = _leader.Evaluate(_leader.Command(() => _leader.Texts[1] = _leader.Texts[2] = Prose(60)));
        var written = Texts.Uncommitted.LastPut.Bytes;
        _leader.Evaluate(_leader.Command(() => _leader.Texts[2].Length));

        _leader.Commit().Select(_leader.Decode).ShouldBe([Prose(60), Prose(60).Length]);

        batch.Compressible.ShouldHaveSingleItem().Transaction.Compressed.ShouldNotBeNull();
        Texts.Rows.LastPut.Bytes.ShouldBeSameAs(written);
        _leader.Tables.Undo.Count.ShouldBe(0);
    }

    [Fact]
    public void A_batch_that_was_not_appended_leaves_nothing_to_the_next_one()
    {
        _leader.Evaluate(Append("a"));
        _leader.Evaluate(Append("lost"));
        _leader.Unapplied.RemoveAt(1);

        _leader.Evaluate(Append("b"));

        _leader.Commit().Select(_leader.Decode).ShouldBe(["a", "ab"]);
    }

    [Fact]
    public void Another_leaders_transaction_at_the_same_index_replaces_the_kept_one()
    {
        _leader.Evaluate(Append("theirs"));
        var theirs = _leader.Unapplied[0];
        _leader.Unapplied.Clear();
        _leader.Evaluate(_leader.Command(() => _leader.Texts[1] = _leader.Texts[2] = "ours"));

        _leader.Apply([theirs]);

        _leader.Texts.Values.ShouldBe(["theirs"]);
        Texts.Uncommitted.Count.ShouldBe(1);
    }

    [Fact]
    public void A_new_leaders_first_entry_frees_the_kept_writes()
    {
        _leader.Evaluate(Append("lost"));
        var lost = _leader.Unapplied[0];

        _leader.Apply([new NoOpEntry(lost.Id, lost.Time) { Moment = lost.Moment }]);

        Texts.Uncommitted.Count.ShouldBe(0);
    }

    [Fact]
    public void A_result_that_its_handler_changes_later_is_kept_as_it_was_returned()
    {
        byte[] result = [1, 2, 3];
        _leader.Evaluate(_leader.Command(() => result));
        result[0] = 9;

        _leader.Decode(_leader.Commit()[0]).ShouldBe(new byte[] { 1, 2, 3 });
    }

    [Fact]
    public void The_fork_of_a_trial_or_a_migration_has_the_committed_rows()
    {
        _leader.Run(() => _leader.Texts[1] = "old");
        _leader.Evaluate(Append("er"));

        var discard = _leader.Tables.Schema.Fork(isEmpty: false);
        _leader.Texts[1].ShouldBe("old");
        discard();

        _leader.Commit();
        _leader.Texts[1].ShouldBe("older");
    }

    [Fact]
    public void A_scan_that_began_before_a_batch_or_a_commit_keeps_its_rows()
    {
        _leader.Run(() => _leader.Texts[1] = _leader.Texts[2] = _leader.Texts[3] = "old");
        _leader.Evaluate(_leader.Command(() => _leader.Texts[2] = "kept"));
        using var rows = _leader.Texts.Values.GetEnumerator();
        rows.MoveNext();

        _leader.Commit();
        _leader.Evaluate(_leader.Command(() => _leader.Texts[3] = "kept"));

        (rows.MoveNext(), rows.Current, rows.MoveNext(), rows.Current).ShouldBe((true, "old", true, "old"));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3), InlineData(4)]
    public void Readers_find_the_committed_rows_whatever_is_kept_lost_or_committed(int seed)
    {
        var random = new Random(seed);
        // The rows after the applied entries, and after each unapplied one.
        List<ImmutableSortedDictionary<int, string>> states = [ImmutableSortedDictionary<int, string>.Empty];
        for (var step = 0; step < 120; step++)
        {
            var (count, kind) = (random.Next(_leader.Unapplied.Count + 1), random.Next(10));
            if (kind < 6) states.Add(EvaluateAny(random, states[^1]));
            else if (kind < 9)
            {
                _leader.Apply(_leader.Unapplied[..count]);
                _leader.Unapplied.RemoveRange(0, count);
                states.RemoveRange(0, count);
            }
            else
            {
                _leader.Unapplied.RemoveRange(_leader.Unapplied.Count - count, count);
                states.RemoveRange(states.Count - count, count);
            }

            RequireCommitted(states[0], from: random.Next(Keys));
        }
    }

    static string Prose(int words) => string.Join(' ', Enumerable.Range(0, words).Select(word => word * word));

    Proposal Append(string text) => _leader.Command(() => _leader.Texts[1] = _leader.Texts.GetValueOrDefault(1) + text);

    ImmutableSortedDictionary<int, string> EvaluateAny(Random random, ImmutableSortedDictionary<int, string> before)
    {
        var (after, fails, seen) = (before, random.Next(8) == 0, new List<KeyValuePair<int, string>>());
        _leader.Evaluate(_leader.Command(() =>
        {
            seen.AddRange(_leader.Texts);
            for (var writes = random.Next(25); writes > 0; writes--) after = WriteAny(random, after);
            return fails ? throw new InvalidOperationException("It fails.") : null;
        }));
        seen.SequenceEqual(before).ShouldBeTrue();
        return fails ? before : after;
    }

    ImmutableSortedDictionary<int, string> WriteAny(Random random, ImmutableSortedDictionary<int, string> rows)
    {
        var (key, kind) = (random.Next(Keys), random.Next(200));
        if (kind > 50) return rows.SetItem(key, _leader.Texts[key] = $"{random.Next()}");
        if (kind > 0) _leader.Texts.Remove(key);
        else _leader.Texts.Clear();
        return kind > 0 ? rows.Remove(key) : rows.Clear();
    }

    void RequireCommitted(ImmutableSortedDictionary<int, string> expected, int from)
    {
        var (table, rows) = (_leader.Texts, Texts.Rows);
        table.SequenceEqual(expected).ShouldBeTrue();
        Enumerable.Range(0, Keys).Select(table.GetValueOrDefault)
            .SequenceEqual(Enumerable.Range(0, Keys).Select(expected.GetValueOrDefault)).ShouldBeTrue();
        var all = rows.Scan(KeyRange.All).ToList();
        (table.Count, rows.Bytes).ShouldBe((expected.Count, all.Sum(row => (long)row.Bytes.Length)));

        var range = KeyRange.All with { From = [.. Texts.KeyType!.Encode(from)] };
        var upper = TextOf(all.Where(row => range.Has(row.Key)));
        TextOf(rows.Seek(range)).ShouldBe(upper);
        TextOf(rows.Scan(range with { IsDescending = true }).Reverse()).ShouldBe(upper);
        TextOf(rows.Freeze().Scan()).ShouldBe(TextOf(all));
        TextOf(rows.Peek().Scan()).ShouldBe(TextOf(all));
        TextOf(_leader.Replica.Queries.Freeze().Of(Texts).Rows.Scan(KeyRange.All)).ShouldBe(TextOf(all));

        static string TextOf(IEnumerable<Row> some) =>
            string.Join(' ', some.Select(row => Convert.ToHexString(row.Bytes)));
    }
}

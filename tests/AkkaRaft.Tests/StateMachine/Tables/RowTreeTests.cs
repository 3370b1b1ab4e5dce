using System.Collections.Immutable;

namespace AkkaRaft.Tests.StateMachine.Tables;

public sealed class RowTreeTests
{
    /// <summary>It grows to three levels and shrinks to nothing, so that nodes split and merge.</summary>
    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void It_acts_as_a_sorted_dictionary_and_frozen_trees_never_change(int seed)
    {
        var random = new Random(seed);
        var (tree, model) = (new RowTree(), ImmutableSortedDictionary<int, int>.Empty);
        List<(RowTree.Frozen Rows, ImmutableSortedDictionary<int, int> Model)> frozen = [];

        for (var step = 0; step < 60_000; step++)
        {
            var key = step < 50_000 ? random.Next(10_000) : step - 50_000;
            var puts = random.Next(50_000) > step;
            var old = puts ? tree.Put(Row.Of(Bytes(key), 1, Bytes(step))) : tree.Remove(Bytes(key));
            (old.Exists ? Pair(old).Value : -1).ShouldBe(model.GetValueOrDefault(key, -1));
            model = puts ? model.SetItem(key, step) : model.Remove(key);
            if (random.Next(2000) == 0) frozen.Add((tree.Freeze(), model));
        }

        (tree.Count, tree.Bytes).ShouldBe((0, 0));
        foreach (var (rows, then) in frozen)
        {
            var (from, before) = (random.Next(5_000), random.Next(10_000));
            var within = then.Where(row => row.Key >= from && row.Key < before).ToList();
            rows.Count.ShouldBe(then.Count);
            rows.Scan().Select(Pair).SequenceEqual(then).ShouldBeTrue();
            rows.Scan(Bytes(from), Bytes(before)).Select(Pair).SequenceEqual(within).ShouldBeTrue();
            rows.Scan(Bytes(from), Bytes(before), isDescending: true).Select(Pair).Reverse().SequenceEqual(within)
                .ShouldBeTrue();
        }
    }

    // Sixteen keys share their first eight bytes.
    static byte[] Bytes(int number) =>
        [0, 0, 0, 0, 0, 0, (byte)(number >> 12), (byte)(number >> 4), (byte)(number & 15)];

    static int NumberOf(ReadOnlySpan<byte> bytes) => (bytes[6] << 12) | (bytes[7] << 4) | bytes[8];

    static KeyValuePair<int, int> Pair(Row row) => new(NumberOf(row.Key), NumberOf(row.Value.Span));
}

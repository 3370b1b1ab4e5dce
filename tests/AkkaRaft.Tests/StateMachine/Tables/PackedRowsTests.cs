using System.Collections.Immutable;

namespace AkkaRaft.Tests.StateMachine.Tables;

public sealed class PackedRowsTests
{
    [Fact]
    public void Rows_come_back_whatever_their_values_have_in_common() =>
        Gen.Byte.Array[0, 12].Select(Gen.Int[0, 1], Gen.Byte[0, 1].Array[0, 4]).Array[1, 62]
            .Select(Gen.Byte.Array[0, 200], Gen.Int[0, 1]).Sample((parts, common, forms) =>
            {
                Row[] rows = [.. parts.Select(one => Row.Of(one.Item1, one.Item2 * forms, [.. common, .. one.Item3]))];

                var packed = PackedRows.Of(rows);

                packed.Count.ShouldBe(rows.Length);
                rows.Index().All(row => packed.CopyAt(row.Index).Bytes.SequenceEqual(row.Item.Bytes)
                    && packed.KeyAt(row.Index).SequenceEqual(row.Item.Key)).ShouldBeTrue();
            });

    [Theory, InlineData(100, true), InlineData(300, false)]
    public void A_leaf_of_small_rows_is_packed_until_many_are_replaced(int size, bool isPacked)
    {
        var tree = new RowTree();
        for (var key = 0; key < 200; key++) tree.Put(Row.Of(Key(key), 1, new byte[size]), packs: true);
        IsPacked(tree, 0).ShouldBe(isPacked);

        for (var key = 1; key < 20; key++) tree.Put(Row.Of(Key(key), 1, []), packs: true);

        (IsPacked(tree, 0), IsPacked(tree, 100)).ShouldBe((false, isPacked));
    }

    /// <summary>Ascending keys pack leaves, and writes among the latest keys change, split and merge them.</summary>
    [Theory, InlineData(2, 8), InlineData(5, 300), InlineData(50, 5000), InlineData(20, 140)]
    public void A_tree_with_packed_leaves_acts_as_a_sorted_dictionary_and_its_forks_never_change(int percent, int reach)
    {
        var (random, last) = (new Random(percent), 0);
        var (tree, model) = (new RowTree(), ImmutableSortedDictionary<int, string>.Empty);
        List<(RowTree Tree, ImmutableSortedDictionary<int, string> Model)> forks = [];

        for (var step = 0; step < 12_000; step++)
        {
            if (random.Next(100) >= percent) Write(last += 2, puts: true);
            else Write(Math.Max(0, last - random.Next(reach)), puts: random.Next(4) > 0);
        }

        model.Keys.Any(key => IsPacked(tree, key)).ShouldBeTrue();
        foreach (var key in model.Keys.OrderBy(_ => random.Next())) Write(key, puts: false);
        (tree.Count, tree.Bytes).ShouldBe((0, 0));
        foreach (var (fork, then) in forks)
        {
            fork.Peek().Scan().Select(Text).SequenceEqual(then.Values).ShouldBeTrue();
            then.All(row => Text(fork.FirstFrom(Key(row.Key))) == row.Value).ShouldBeTrue();
        }

        void Write(int key, bool puts)
        {
            var row = Row.Of(Key(key), 1, [.. "names"u8, .. random.GetItems<byte>([0, 1], random.Next(9))]);
            Text(puts ? tree.Put(row, packs: true) : tree.Remove(row.Key)).ShouldBe(model.GetValueOrDefault(key, ""));
            model = puts ? model.SetItem(key, Text(row)) : model.Remove(key);
            if (random.Next(500) == 0) forks.Add((tree.Fork(), model));
        }
    }

    // Each read of a packed row makes a copy.
    static bool IsPacked(RowTree tree, int key) => tree.Find(Key(key)).Bytes != tree.Find(Key(key)).Bytes;

    // Sixteen keys share their first eight bytes.
    static byte[] Key(int number) => [0, 0, 0, 0, 0, 0, (byte)(number >> 12), (byte)(number >> 4), (byte)(number & 15)];

    static string Text(Row row) => row.Exists ? Convert.ToHexString(row.Bytes) : "";
}

using AkkaRaft.Collections;
using CsCheck;

namespace AkkaRaft.Tests.Collections;

public sealed class IntervalTreeTests
{
    static readonly Gen<byte[]> Keys = Gen.Byte[0, 3].Array[0, 3];

    [Fact]
    public void It_finds_what_a_scan_of_all_ranges_finds() =>
        Gen.Select(Keys, Keys, Gen.Bool).List[0, 60].Select(Keys).Sample((ranges, key) =>
        {
            var tree = new IntervalTree<int>();
            var added = ranges.Select((range, number) => tree.Add(range.Item1, range.Item2, number)).ToList();
            added.FindAll(range => ranges[range.Value].Item3).ForEach(tree.Remove);
            added.RemoveAll(range => ranges[range.Value].Item3);
            List<int> found = [], all = [];

            tree.Find(key, found);
            tree.FindAll(all);

            all.ShouldBe(added.Select(range => range.Value), ignoreOrder: true);
            var containing = added.Where(range => new KeyRange(range.From, range.To).Has(key));
            found.ShouldBe(containing.Select(range => range.Value), ignoreOrder: true);
        });
}

using AkkaRaft.Collections;

namespace AkkaRaft.Tests.Collections;

public sealed class SequenceMapTests
{
    // Neighbors, keys that share a slot in every small ring, and any others.
    static readonly Gen<long> Keys = Gen.OneOf(Gen.Long[0, 40], Gen.Long[0, 8].Select(key => key * 64), Gen.Long);

    [Fact]
    public void It_holds_what_a_dictionary_holds() =>
        Gen.Select(Keys, Gen.Int[0, 2]).Array[0, 200].Sample(steps =>
        {
            SequenceMap<string> map = new();
            Dictionary<long, string> expected = [];
            foreach (var (number, (key, action)) in steps.Index())
            {
                if (action > 0)
                {
                    map.Set(key, expected[key] = $"{number}");
                }
                else
                {
                    (map.Remove(key, out var removed), removed).ShouldBe((expected.Remove(key, out var known), known));
                }

                map.Count.ShouldBe(expected.Count);
            }

            map.ToDictionary().ShouldBe(expected, ignoreOrder: true);
            foreach (var (key, _) in steps) map.Find(key).ShouldBe(expected.GetValueOrDefault(key));
        });

    [Fact]
    public void A_copy_does_not_follow_later_changes()
    {
        SequenceMap<string> map = new();
        long[] keys = [0, 1, 1024, 2048];
        foreach (var key in keys) map.Set(key, "before");

        var copy = map.Copy();
        foreach (var key in keys) map.Remove(key);

        copy.Keys.Order().ShouldBe(keys);
    }

    [Fact]
    public void One_key_that_stays_does_not_make_it_grow()
    {
        SequenceMap<string> map = new();
        map.Set(0, "stays");
        var before = GC.GetAllocatedBytesForCurrentThread();

        for (var key = 1; key < 100_000; key++)
        {
            map.Set(key, "passes");
            map.Remove(key);
        }

        (GC.GetAllocatedBytesForCurrentThread() - before).ShouldBeLessThan(10_000);
        map.Values.ShouldBe(["stays"]);
    }
}

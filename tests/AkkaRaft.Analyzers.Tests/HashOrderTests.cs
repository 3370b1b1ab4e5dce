namespace AkkaRaft.Analyzers.Tests;

public sealed class HashOrderTests
{
    const string State = """
        readonly Dictionary<int, int> _map = [];
        readonly IReadOnlyDictionary<int, int> _hidden = new Dictionary<int, int>();
        readonly SortedDictionary<int, int> _sorted = [];
        readonly Dictionary<int, Account> _rows = [];
        readonly Queue<int> _queue = [];
        ImmutableHashSet<string> _set = [];
        int _sum;
        void Assign(int key) => _queue.Enqueue(key);
        void Drop(int key) { var old = _map[key]; _map.Remove(key); _sum -= old; }
        """;

    [Theory]
    [InlineData("Use([|_map.Keys|].FirstOrDefault()); Use([|_set|].First()); Use([|_hidden.Values|].Last());")]
    [InlineData("Use([|_map|].Where(p => p.Value > 0).Select(p => p.Key).Take(3));")]
    [InlineData("return [|_map.Values|].ToList();")]
    [InlineData("int[] keys = [.. [|_map.Keys|]]; Use(keys[0]);")]
    [InlineData("""Use(string.Join(",", [|_set|])); Use(new Queue<int>([|_map.Keys|]));""")]
    [InlineData("var big = [|_map|].Where(p => p.Value > 9); Use(big.Count()); Use(big.First());")]
    [InlineData("Use([|_map.Values|].Sum(v => v * 0.1));")]
    [InlineData("foreach (var pair in [|_map|]) if (pair.Value > 0) return pair.Key; return null;")]
    [InlineData("foreach (var key in [|_map.Keys|]) { _map.Remove(key); break; }")]
    [InlineData("foreach (var key in [|_map.Keys|]) Assign(key);")]
    [InlineData("foreach (var key in [|_map.Keys|]) _sum = key;")]
    [InlineData("foreach (var key in [|_map.Keys|]) _sorted[key] = _sum++;")]
    [InlineData("foreach (var key in [|_map.Keys|]) _sorted[key] = Entry.Random.Next();")]
    [InlineData("var left = 9; foreach (var (k, v) in [|_map|]) if (left >= v) { left -= v; _sorted[k] = v; }")]
    [InlineData("var all = new List<int>(); foreach (var key in [|_map.Keys|]) all.Add(key); return all;")]
    [InlineData("var text = new StringBuilder(); foreach (var name in [|_set|]) text.Append(name); Use(text);")]
    public Task The_order_matters(string body) => Snippet.ShouldReport("AKR005", Machines.Handling(body, State));

    [Theory]
    [InlineData("Use(_map[1]); Use(_map.Count); Use(_set.Contains(c.Text)); _set = _set.Add(c.Text); Use(_map);")]
    [InlineData("Use(_map.GetValueOrDefault(1)); Use(_map.Keys.Count); _set = _set.Union(_set);")]
    [InlineData("Use(_map.Keys.Order().First()); Use(_map.Where(p => p.Value > 0).OrderBy(p => p.Key).ToList());")]
    [InlineData("Use(_map.Values.Sum()); Use(_map.Keys.Max()); Use(_map.Any(p => p.Value > 0));")]
    [InlineData("Use(_map.ToDictionary(p => p.Value)); Use(new SortedSet<int>(_map.Keys));")]
    [InlineData("Use((from p in _map where p.Value > 0 select p.Key).Count());")]
    [InlineData("Use(_map.Keys.ToHashSet()); _map.Remove(1, out _); Use(from k in _map.Keys orderby k select k);")]
    [InlineData("var keys = _map.Keys.ToList(); keys.Sort(); Use(keys[0]);")]
    [InlineData("var old = _map.Keys.Where(k => k < 9).ToList(); foreach (var k in old) Drop(k); Use(old.Count);")]
    [InlineData("foreach (var (key, value) in _map) { _sorted[key] = value; _sum += value; }")]
    [InlineData("foreach (var value in _map.Values) _sum = Math.Max(_sum, value);")]
    [InlineData("foreach (var value in _map.Values) if (value < 0) return false; return true;")]
    [InlineData("foreach (var row in _rows.Values) { row.Deposit(1); row.Notes.Add(c.Text); row.Id = c.Text; }")]
    [InlineData("foreach (var name in _set) _set = _set.Remove(name);")]
    [InlineData("List<int> old = []; foreach (var k in _map.Keys) old.Add(k); foreach (var k in old) _map.Remove(k);")]
    [InlineData("""Console.WriteLine(string.Join(",", _map.Keys)); Use(_sorted.First());""")]
    public Task The_order_does_not_matter(string body) => Snippet.ShouldReport("", Machines.Handling(body, State));

    [Fact]
    public Task Analysis_terminates_for_loops_that_fill_each_others_lists() =>
        Snippet.ShouldReport("", Machines.Handling(
        "var a = _map.Keys.ToList(); List<int> b = []; foreach (var k in a) b.Add(k); a = b;", State));
}

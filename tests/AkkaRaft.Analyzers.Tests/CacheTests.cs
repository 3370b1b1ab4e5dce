using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>Settings, caches and fields that queries fill: what only one node has.</summary>
public sealed class CacheTests
{
    const string Members = """
        readonly IMemoryCache _cache = null!;
        readonly IOptions<Account> _options = null!;
        readonly IOptionsSnapshot<Account> _snapshot = null!;
        readonly IOptionsMonitor<Account> _monitor = null!;
        readonly Dictionary<string, Account> _seen = [];
        readonly State _state = new();
        int _number;

        static decimal RateOf(string currency) => currency.Length;

        sealed class State
        {
            public int Hits, Limit;
            public void Hit() => Hits++;
            public bool IsBusy() => Hits > 9;
            public bool Allows(int n) => n < Limit;
        }
        """;

    [Theory]
    [InlineData("Command<Do>(c => [|_options.Value|].Balance + [|_snapshot.Value|].Balance);")]
    [InlineData("Command<Do>(c => [|_monitor.CurrentValue|].Balance + [|_monitor.Get(c.Text)|].Balance);")]
    [InlineData("var fee = [|_options.Value|].Balance; Command<Do>(c => c.Number - fee);")]
    [InlineData("Query<Ask>(q => _options.Value); Command<Do>(c => Console.WriteLine(_options.Value));")]
    public async Task Options_matter_only_to_a_deterministic_handler(string constructor)
    {
        await Snippet.ShouldReport("AKR003", WithTables(constructor, Members));
        await Snippet.ShouldReport("", Snippet.Unmarked(Transactional(constructor, Members)));
    }

    [Theory]
    [InlineData("Command<Do>(c => [|_cache.Get<decimal>(c.Text)|]);")]
    [InlineData("Command<Do>(c => [|_cache.TryGetValue(c.Text, out var rate)|] ? rate : 0);")]
    [InlineData("Command<Do>(c => [|_cache.GetOrCreate(_main.Value.Id, _ => RateOf(_main.Value.Id))|]);")]
    [InlineData("Query<Ask>(q => _number = q.Text.Length); Command<Do>(c => [|_number|]);")]
    [InlineData("Command<Do>(c => [|_seen|].Count); Query<Ask>(q => _seen.TryAdd(q.Text, new()));")]
    [InlineData("var n = 0; Query<Ask>(q => n++); Command<Do>(c => [|n|]);")]
    [InlineData("Query<Ask>(q => { _state.Hit(); return 1; }); Command<Do>(c => [|_state|].IsBusy());")]
    [InlineData("Command<Do>(c => [|_number|]);", "protected override void OnMessage(object m) => _number = 1;")]
    public async Task Other_data_than_rows_may_be_cached_in_a_transactional_machine(string code, string members = "")
    {
        await Snippet.ShouldReport("AKR014", WithTables(code, Members + members));
        await Snippet.ShouldReport("", Snippet.Unmarked(Transactional(code, Members + members)));
    }

    [Theory]
    [InlineData("Command<Do>(c => [|_cache.Get<Account>(c.Text)|]);")]
    [InlineData("Command<Do>(c => [|_cache.GetOrCreate(c.Text, _ => _accounts[c.Text].Balance)|]);")]
    [InlineData("Query<Ask>(q => _seen[q.Text] = _accounts[q.Text]); Command<Do>(c => [|_seen|][c.Text]);")]
    [InlineData("Query<Ask>(q => _number = _sums.Values.Sum() + 1); Command<Do>(c => [|_number|]);")]
    public async Task A_handler_must_not_read_cached_rows(string constructor)
    {
        await Snippet.ShouldReport("AKR014", WithTables(constructor, Members));
        await Snippet.ShouldReport("AKR014", Transactional(constructor, Members));
    }

    [Theory]
    [InlineData("""
        Query<Ask>(q => [|_cache.GetOrCreate(q.Text, _ => _sums[q.Text])|]);
        Command<Do>(c => { _sums[c.Text]++; _cache.Remove(c.Text); });
        """)]
    [InlineData("Command<Do>(c => { var sum = _sums[c.Text]; [|_cache.Set(c.Text, sum)|]; });")]
    [InlineData("Query<Ask>(q => [|_seen|].GetValueOrDefault(q.Text) ?? (_seen[q.Text] = _accounts[q.Text]));")]
    public async Task Only_deterministic_handlers_can_invalidate_the_cache_of_each_node(string constructor)
    {
        await Snippet.ShouldReport("", Snippet.Unmarked(WithTables(constructor, Members)));
        await Snippet.ShouldReport("AKR014", Transactional(constructor, Members));
    }

    [Theory]
    [InlineData("Query<Ask>(q => _number++); Command<Do>(c => Console.WriteLine(_number));")]
    [InlineData("Query<Ask>(q => { _state.Hit(); return 1; }); Command<Do>(c => _state.Allows(c.Number));")]
    [InlineData("Query<Ask>(q => _state.Hits++); Command<Do>(c => _state.Limit);")]
    [InlineData("Query<Ask>(q => _seen[q.Text] = new()); Command<Do>(c => { _seen.Remove(c.Text); _seen.Clear(); });")]
    [InlineData("Query<Ask>(q => Size()); Command<Do>(c => Size());", "int? _size; int Size() => _size ??= _number;")]
    [InlineData("Query<Ask>(q => new State().Hits++); Command<Do>(c => _state.IsBusy());")]
    public Task A_query_may_fill_what_no_handler_depends_on(string constructor, string members = "") =>
        Snippet.ShouldReport("", WithFields(constructor, Members + members));
}

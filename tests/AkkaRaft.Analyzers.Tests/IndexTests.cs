using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

public sealed class IndexTests
{
    // The keys of the indexes differ in type from those of the table.
    const string Indexes = """
        var unique = table.UniqueIndex("unique", account => account.Balance);
        var many = table.MultiIndex("many", account => account.Notes.Select(note => note.Length));
        _index = table.Index("index", account => (account.Balance, account.Id));
        table.ExpireAt(account => DateTimeOffset.UnixEpoch.AddDays(account.Balance));
        """;

    const string Members = """
        readonly TableIndex<(int, string), Account> _index;
        TableRange<(int, string), Account> Rich() => _index.From(100);
        """;

    const string Tracked = """var table = Table("tracked", (Account account) => account.Id);""";
    const string Untracked = "var table = _accounts;";

    [Theory]
    [InlineData("[|unique[1].Deposit(1)|];")]
    [InlineData("if (unique.Find(1) is { } one) [|one.Deposit(1)|];")]
    [InlineData("if (unique.TryGetValue(1, out var one)) [|one.Deposit(1)|];")]
    [InlineData("foreach (var one in many[1].Values) [|one.Deposit(1)|];")]
    [InlineData("var range = _index.Matching(1).Reverse(); [|range.First().Value.Deposit(1)|];")]
    [InlineData("[|_index.Last().Value.Deposit(1)|];")]
    [InlineData("foreach (var one in Rich().Values) [|one.Deposit(1)|];")]
    public async Task A_changed_row_needs_a_write_back_only_if_its_table_is_untracked(string body)
    {
        await ShouldReport(Untracked, body);
        await ShouldReport(Tracked, Snippet.Unmarked(body));
    }

    [Theory]
    [InlineData("var one = unique[1]; one.Deposit(1); table[one.Id] = one;")]
    [InlineData("foreach (var row in many[1]) { row.Value.Deposit(1); table[row.Value.Id] = row.Value; }")]
    [InlineData("var one = unique[1]; one.Deposit(1); table.Remove(one.Id);")]
    [InlineData("Use(table.First().Key + table.Last().Key + unique.LastOrDefault().Key);")]
    public Task A_row_that_is_written_back_or_removed_or_only_read_is_not_reported(string body) =>
        ShouldReport(Untracked, body);

    [Fact]
    public Task Another_tracked_table_of_the_same_rows_hides_nothing() => ShouldReport(
        Untracked + """Table("other", (Account account) => account.Id);""", "[|many[1].First().Value.Deposit(1)|];");

    [Theory]
    [InlineData("LongQuery((Ask q) => [|_accounts.Remove(q.Text)|]);")]
    [InlineData("LongQuery<Ask>(q => [|_accounts.Remove(q.Text)|]);")]
    [InlineData("LongQuery((Ask q, TimeProvider time) => [|_accounts.Remove(q.Text)|]);")]
    [InlineData("LongQuery((Ask q) => _accounts.Values.Sum(account => account.Balance));")]
    [InlineData("LongQuery((Ask q) => _accounts.Values.AsParallel().Sum(account => account.Balance));")]
    public Task A_long_query_may_read_but_not_write(string handler) =>
        Snippet.ShouldReport("AKR011", Transactional(handler));

    static Task ShouldReport(string table, string body) => Snippet.ShouldReport("AKR010",
        Transactional($$"""{{table}} {{Indexes}} Command<Do>(c => { {{body}} });""", Members));
}

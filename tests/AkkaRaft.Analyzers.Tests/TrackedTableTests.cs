using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

public sealed class TrackedTableTests
{
    const string Tables = """
        var tracked = Table("tracked", (Account account) => account.Id);
        var records = Table("records", (Wallet wallet) => wallet.Id);
        var repository = new Repository(tracked);
        """;

    const string Repository = """
        sealed class Repository(Table<string, Account> table) { public Account Get(string id) => table[id]; }
        """;

    [Theory]
    [InlineData("tracked[c.Text].Balance++; tracked.Find(c.Text)?.Deposit(1); [|_accounts[c.Text].Deposit(1)|];")]
    [InlineData("var range = tracked.Matching(c.Text).Reverse(); foreach (var one in range.Values) one.Notes.Clear();")]
    [InlineData("var added = new Account(); tracked.Add(added); tracked[c.Text] = added; added.Deposit(1);")]
    [InlineData("Table<string, Account> plain = tracked; plain[c.Text].Deposit(1);")]
    [InlineData("repository.Get(c.Text).Deposit(1);")]
    [InlineData("_accounts.AsNoTracking().Values.First().Deposit(1);")]
    [InlineData("_accounts.AsNoTracking()[string.Empty].Deposit(1); _main.AsNoTracking().Value.Deposit(1);")]
    [InlineData("records.Update(records[c.Text] with { Balance = 1 });")]
    [InlineData("_feed.Publish([|records[c.Text] with { Balance = 1 }|]);")]
    public Task Only_a_copy_needs_a_write_back(string body) =>
        ShouldReport("AKR010", $$"""Command<Do>(c => { {{body}} });""");

    [Fact]
    public Task A_query_must_not_write() => ShouldReport("AKR011",
        "Query((Ask q) => { [|tracked.RemoveRange(tracked.Values)|]; return 1; });");

    [Fact]
    public Task Two_copies_of_a_row_can_lose_an_update() => ShouldReport("AKR013", """
        Command((Wallet c) =>
        {
            var payer = records[c.Id];
            var to = records.Find(c.Owner)!;
            records.Update(payer with { Balance = payer.Balance - 1 });
            [|records.Update(to with { Balance = to.Balance + 1 })|];
        });
        """);

    [Fact]
    public async Task The_error_names_tracked_tables_and_applies_to_a_step()
    {
        var inCommand = await Snippet.Analyze(InTransaction("_accounts[c.Text].Deposit(1);"));
        var inStep = await Snippet.Analyze(Transactional("""Migration(2, () => _accounts[""].Deposit(1));"""));

        inCommand.ShouldHaveSingleItem().GetMessage(CultureInfo.InvariantCulture).ShouldContain("tracked table");
        inStep.ShouldHaveSingleItem().Severity.ShouldBe(Microsoft.CodeAnalysis.DiagnosticSeverity.Error);
    }

    static Task ShouldReport(string rule, string handler) =>
        Snippet.ShouldReport(rule, Transactional(Tables + handler, Repository));
}

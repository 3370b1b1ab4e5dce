using System.Net.Http.Json;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Samples.Ledger;
using AkkaRaft.Samples.Ledger.Demo;

namespace AkkaRaft.Process.Tests.Banking;

/// <summary>The read model and the loans of samples/Ledger, through what an operator does to a cluster.</summary>
[Slow]
public sealed class LedgerLifeTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly string[] Groups = ["office", "persistence"];

    [FactWith(Needs.Shell | Needs.History)]
    public Task The_sums_are_exact_after_an_upgrade_from_the_last_release_a_kill_and_a_restore() =>
        WithFolder(async folder =>
        {
            using var loans = new LoanAudit();
            await using var bank = new Bank(folder);
            foreach (var node in Bank.Nodes) bank.Start(node, await ReleasedPrograms.Of("Ledger"));
            await bank.Progress();

            await Upgrade(bank, loans);
            await KillTheLeader(bank, loans);
            var lent = await loans.Check(bank.PageOf(1));

            // The office comes first, so that its projection has deposits to catch up with.
            await bank.Tool("office", "backup", BackupOf("office", folder));
            await bank.Progress();
            var confirmed = bank.HighestBalances();
            await bank.Tool("persistence", "backup", BackupOf("persistence", folder));
            await Restore(bank, folder);

            await CatchUp(bank, confirmed);
            (await loans.Check(bank.PageOf(2))).ShouldBe(lent);
            bank.Lines.ShouldNotContain(line => line.StartsWith("wrong "));
            bank.Confirmed.ShouldBeUnique();
            await SkipAhead(bank);
        });

    static string BackupOf(string group, string folder) => Path.Combine(folder, $"{group}.backup");

    static async Task Upgrade(Bank bank, LoanAudit loans)
    {
        foreach (var node in Bank.Nodes)
        {
            await bank.Members();
            await bank.Stop(node);
            await bank.Members();
            bank.Start(node, Bank.CurrentProgram);
            await bank.Progress();
            await loans.Request(bank.PageOf(node));
        }
    }

    /// <summary>The office's leader runs the projection and delivers the offers.</summary>
    static async Task KillTheLeader(Bank bank, LoanAudit loans)
    {
        await bank.Members();
        var leader = await bank.LeaderOfOffice();
        await loans.Request(bank.PageOf(leader));
        await bank.Kill(leader);
        await bank.Members();
        bank.Start(leader, Bank.CurrentProgram);
        await bank.Progress();
    }

    static async Task Restore(Bank bank, string folder)
    {
        foreach (var node in Bank.Nodes) await bank.Kill(node);
        bank.ClusterId = "bank-restored";
        foreach (var group in Groups)
            await Task.WhenAll(Bank.Nodes.Select(node => bank.Restore(node, BackupOf(group, folder))));

        // Without tellers the balances do not change, so each sum has one right value.
        foreach (var node in Bank.Nodes) bank.Start(node, Bank.CurrentProgram, "--Simulate=false");
        await bank.Members();
    }

    static async Task SkipAhead(Bank bank)
    {
        (await bank.Tool("office", "projection", "set", "sums", "1000000"))
            .ShouldMatch("^the projection \"sums\".*: offset 1000000, before that [1-9]");

        (await bank.Tool("office", "status")).ShouldMatch("the projection \"sums\".*: offset 1000000");
        await Eventually.Holds("each node has the offset", async () =>
            JsonNode.Parse(await bank.Tool("office", "status", "--json"))!["nodes"]!.AsArray()
                .All(node => (long)node!["projections"]![0]!["offset"]! == 1_000_000));
    }

    static async Task CatchUp(Bank bank, Dictionary<string, long> confirmed)
    {
        using var http = new HttpClient { BaseAddress = bank.PageOf(1) };
        var held = await Sums();
        held.Values.Sum().ShouldBeLessThan(confirmed.Values.Sum());

        Dictionary<string, long> balances = [];
        foreach (var (account, balance) in confirmed)
        {
            balances[account] = await Deposit(account);
            balances[account].ShouldBeGreaterThan(balance);
        }

        (await Sums()).ShouldBe(held, "The projection has run before its release.");
        await bank.Tool("office", "holds", "release", "projections");

        var sums = await Eventually.Holds("the projection catches up", Sums,
            found => balances.All(balance => found[balance.Key] >= balance.Value));
        sums.ShouldBe(balances, ignoreOrder: true);

        async Task<Dictionary<string, long>> Sums()
        {
            using var response = await Succeeds(() => http.GetAsync("books"));
            var books = await response.Content.ReadFromJsonAsync<Books>();
            books!.Accounts.ShouldAllBe(row => row.Sum == row.Balance);
            return books.Accounts.ToDictionary(row => row.Account, row => row.Sum);
        }

        async Task<long> Deposit(string account)
        {
            using var response = await Succeeds(() => http.PostAsync($"deposits?account={account}&amount=7", null));
            return (await response.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("balance").GetInt64();
        }

        static Task<HttpResponseMessage> Succeeds(Func<Task<HttpResponseMessage>> send) =>
            Eventually.Holds("the bank answers", send, response => response.IsSuccessStatusCode);
    }
}

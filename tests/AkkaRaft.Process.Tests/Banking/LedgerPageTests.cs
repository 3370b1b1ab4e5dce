using System.Collections.Concurrent;
using AkkaRaft.Build;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Process.Tests.Banking;

/// <summary>The page of samples/Ledger in Chromium, on three processes.</summary>
[Slow]
public sealed class LedgerPageTests(ITestOutputHelper output) : ClusterTest(output)
{
    const string Name = "<b>Zoë</b> & co";

    [FactWith(Needs.Chromium)]
    public Task The_page_stays_live_across_a_failover_and_a_restart_of_its_server() => WithFolder(async folder =>
    {
        await using var bank = new Bank(folder);
        foreach (var node in Bank.Nodes) Start(node);
        await bank.Members();
        var leader = await bank.LeaderOfOffice();
        var server = Bank.Nodes.Last(node => node != leader);

        SetDefaultExpectTimeout((float)(2 * Patience).TotalMilliseconds);
        using var playwright = await Playwright.CreateAsync();
        await using var browser = await playwright.Chromium.LaunchAsync(
            new BrowserTypeLaunchOptions { ExecutablePath = Prerequisites.Browser });
        var page = await browser.NewPageAsync();
        ConcurrentQueue<string> requests = [], errors = [];
        page.Request += (_, request) => requests.Enqueue(request.Url);
        page.PageError += (_, error) => errors.Enqueue(error);
        await page.GotoAsync($"{bank.PageOf(server)}");
        await Expect(page.Locator("#connection")).ToHaveTextAsync("Live");

        await Submit(page, "Borrow", 600);
        await Expect(page.Locator("#loans td")).ToHaveTextAsync([Name, "600", "Granted"]);
        await ShowsDeposit(page, 25);

        await bank.Kill(leader);
        await bank.Members();
        await Submit(page, "Borrow", 500);
        await Expect(page.Locator("#loans td")).ToHaveTextAsync([Name, "500", "Declined", Name, "600", "Granted"]);
        await Expect(page.Locator("#lent")).ToHaveTextAsync("600 of 10000 lent");
        await ShowsDeposit(page, 17);
        await Submit(page, "Borrow", 9401);
        await Expect(page.Locator("#problem")).ToHaveTextAsync("The fund has only 9400 left.");
        requests.Count(url => url.EndsWith("/books/live")).ShouldBe(1, "The failover has ended the stream.");

        Start(leader);
        await bank.Members();
        await bank.Stop(server);
        await Expect(page.Locator("#connection")).ToHaveTextAsync("Reconnecting");
        using var http = new HttpClient { BaseAddress = bank.PageOf(leader) };
        await Eventually.Holds("a loan that the page misses",
            () => http.PutAsync("loans/0?borrower=ann&amount=50", null), response => response.IsSuccessStatusCode);
        Start(server);
        await Expect(page.Locator("#lent")).ToHaveTextAsync("650 of 10000 lent");
        await Expect(page.Locator("#connection")).ToHaveTextAsync("Live");

        errors.ShouldBeEmpty();
        requests.ShouldAllBe(url => url.StartsWith($"{bank.PageOf(server)}"));
        requests.Count(url => url == $"{bank.PageOf(server)}").ShouldBe(1, "The page was loaded again.");

        void Start(int node) => bank.Start(node, Bank.CurrentProgram, "--Simulate=false", "--Raft:RequestTimeout=1m");
    });

    /// <summary>A deposit on its way to a dead member is lost, so only the account's answer tells the sum.</summary>
    static async Task ShowsDeposit(IPage page, long amount)
    {
        var response = await Eventually.Holds("a confirmed deposit",
            () => page.RunAndWaitForResponseAsync(() => Submit(page, "Deposit", amount),
                answer => answer.Url.Contains("/deposits?")),
            answer => answer.Ok);
        var balance = (await response.JsonAsync())!.Value.GetProperty("balance").GetInt64();
        await Expect(page.Locator("#accounts td")).ToHaveTextAsync([Name, $"{balance}"]);
    }

    static async Task Submit(IPage page, string button, long amount)
    {
        await page.GetByLabel("Name").FillAsync(Name);
        await page.GetByLabel("Amount").FillAsync($"{amount}");
        await page.GetByRole(AriaRole.Button, new PageGetByRoleOptions { Name = button }).ClickAsync();
    }
}

using System.Net;
using System.Text.RegularExpressions;
using AkkaRaft.Samples.ClusterLauncher.Processes;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>The dashboards of real processes: the template's service, and the tool. Processes start slowly, so one test
/// has them all.</summary>
[Collection(nameof(Chromium)), Slow]
public sealed class ServiceTests(Chromium chromium) : IDisposable
{
    static readonly TimeSpan s_patience = TimeSpan.FromMinutes(2);

    readonly DirectoryInfo _data = Directory.CreateTempSubdirectory("akkaraft-dashboard-");
    readonly string _member = $"1=127.0.0.1:{FreePort.Next()}";
    readonly string _address = $"http://localhost:{FreePort.Next()}";
    readonly HttpClient _http = new();

    [FactWith(Needs.Chromium)]
    public async Task A_page_whose_node_is_killed_knows_nothing_and_rows_are_off_until_they_are_turned_on()
    {
        await using var service = await StartService();
        await using var window = await chromium.OpenAddress($"{_address}/raft");
        var page = window.Page;
        await Expect(window.RowOf("1").Locator(".role")).ToHaveTextAsync("Leader");
        await page.Locator("#data summary").ClickAsync();
        await Expect(page.Locator("#data-off")).ToContainTextAsync("LocalBrowsersMayReadRows");
        (await _http.GetAsync($"{_address}/raft/rows")).StatusCode.ShouldBe(HttpStatusCode.Forbidden);

        service.Kill();
        await service.Exited;

        await UnknownStatus.IsShownEverywhere(page);

        await using var again = await StartService("--Dashboard:LocalBrowsersMayReadRows=true");
        await Expect(page.Locator("#facts")).ToBeVisibleAsync();
        await Expect(page.Locator("#icon")).ToHaveAttributeAsync("href", new Regex(@"\.svg$"));
        await ShowsTheTicket(page);
        await TheToolShowsRowsOnlyWhenAsked();
    }

    public void Dispose()
    {
        _http.Dispose();
        _data.Delete(recursive: true);
    }

    async Task TheToolShowsRowsOnlyWhenAsked()
    {
        await using var plain = StartTool();
        await using var withRows = StartTool("--rows");

        (await _http.GetAsync($"{await AddressOf(plain)}/rows")).StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        await using var window = await chromium.OpenAddress(await AddressOf(withRows));
        await window.Page.Locator("#data summary").ClickAsync();
        await ShowsTheTicket(window.Page);

        // The tool may act, but a single node has nobody to transfer the leadership to.
        await Expect(window.RowOf("1").Locator(".role")).ToHaveTextAsync("Leader");
        (await window.RowOf("1").GetByRole(AriaRole.Button).CountAsync()).ShouldBe(0);
    }

    static async Task ShowsTheTicket(IPage page)
    {
        await Expect(page.Locator("#data-table")).ToContainTextAsync("tickets: 1 row,");
        await page.Locator("#data-table").SelectOptionAsync("tickets");
        await Expect(page.Locator("#data-rows")).ToContainTextAsync("\"ann\"");
    }

    /// <summary>Starts the service with the template's own appsettings.json, and sells a seat.</summary>
    async Task<ChildProcess> StartService(params string[] settings)
    {
        var service = Start("tests/fixtures/Templated", "Templated.dll",
        [
            $"--contentRoot={RepositoryRoot.PathOf("src", "AkkaRaft.Templates", "service", "Service")}",
            "--environment=Development", $"--urls={_address}", "--Raft:NodeId=1", $"--Raft:Members:0={_member}",
            $"--Raft:DataDir={_data.FullName}", "--Raft:RequestTimeout=1m", .. settings,
        ]);
        await service.Output.WaitFor("its start", line => line.Contains("Application started"), s_patience);
        await Eventually.Holds("a seat is sold",
            async () => (await _http.PutAsync($"{_address}/seats/A1?buyer=ann", null)).IsSuccessStatusCode);
        return service;
    }

    ChildProcess StartTool(params string[] options) => Start("src/AkkaRaft.Tool", "AkkaRaft.Tool.dll",
        ["dashboard", "--cluster", "the-cluster", "--system", "the-cluster", "--peers", _member, .. options]);

    static Task<string> AddressOf(ChildProcess tool) =>
        tool.Output.WaitFor("its URL", line => line.StartsWith("http", StringComparison.Ordinal), s_patience);

    ChildProcess Start(string project, string program, string[] arguments)
    {
        // Each project is built into the same subfolder as this one.
        var output = Path.GetRelativePath(RepositoryRoot.PathOf("tests", "AkkaRaft.Dashboard.Tests"),
            AppContext.BaseDirectory);
        return ChildProcess.Start(new("dotnet", [RepositoryRoot.PathOf(project, output, program), .. arguments])
            { WorkingDirectory = _data.FullName });
    }
}

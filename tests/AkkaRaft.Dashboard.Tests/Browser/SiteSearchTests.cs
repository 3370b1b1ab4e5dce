using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>The search box of the <see cref="BuiltSite"/>.</summary>
[Collection(nameof(Chromium)), Slow]
public sealed partial class SiteSearchTests(Chromium chromium)
{
    /// <summary>Runs in the page, because hundreds of round trips to the browser would take a minute.</summary>
    const string SearchEach = """
        async queries => {
          const box = document.querySelector('#search-query');
          const results = document.querySelector('#search-results');
          const found = [];
          for (const query of queries) {
            await new Promise(resolve => {
              const observer = new MutationObserver(() => resolve(observer.disconnect()));
              observer.observe(results, { childList: true, characterData: true, subtree: true });
              box.value = query;
              box.dispatchEvent(new Event('input'));
            });
            found.push([...results.querySelectorAll('.item-title a')].map(link => link.pathname));
          }
          return found;
        }
        """;

    static readonly SitePage Settings = BuiltSite.Settings;

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task Each_guide_is_found_by_its_title()
    {
        SitePage[] guides = [.. BuiltSite.Guides, new("RELEASE_NOTES.html", "Release notes")];

        await ShouldFind(guides);
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task Each_public_type_is_found_by_its_name() =>
        await ShouldFind([.. BuiltSite.Types], namesakes: BuiltSite.Guides);

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public Task A_name_is_found_as_code_writes_it() => ShouldFind(
    [
        new("api/AkkaRaft.Hosting.html", "AkkaRaft.Hosting"),
        new("api/AkkaRaft.Hosting.IRaft-1.html", "AkkaRaft.Hosting.IRaft"),
        new("api/AkkaRaft.Hosting.IRaft-1.html", "IRaft<Bank>"),
        new("api/AkkaRaft.Hosting.IRaft-1.html", "iraft"),
        new("api/AkkaRaft.RaftClient.html", "RaftClient.Propose"),
        new("api/AkkaRaft.RaftClient.html", "RaftClient.Propose()"),
        new("api/AkkaRaft.RaftRole.html", "RaftRole.Leader"),
    ]);

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task Each_setting_is_found_by_its_key()
    {
        var keys = SettingKey().Matches(RepositoryRoot.Read(Path.ChangeExtension(Settings.Path, ".md")));

        // A guide may have a row of its own for a setting.
        await ShouldFind([.. keys.Select(key => Settings with { Name = key.Value })], amongFirst: 3);
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task A_setting_is_found_as_a_host_writes_it()
    {
        string[] names = ["NodeId", "Raft:NodeId", "Raft__NodeId", "RAFT__DATADIR", "data-dir", "OutboxMaxAttempts"];

        await ShouldFind([.. names.Select(name => Settings with { Name = name })], amongFirst: 3);
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task Each_option_of_the_manual_leads_to_a_page_that_has_it()
    {
        var options = ManualPage.All.SelectMany(page => Option().Matches(page.Prose)).Select(option => option.Value);

        var found = await Search(options);

        found.ShouldNotBeEmpty();
        found.Keys.Where(option => found[option] is not [var first, ..]
            || !BuiltSite.Read(first[(BuiltSite.Prefix.Length + 1)..]).Contains(option, StringComparison.Ordinal))
            .ShouldBeEmpty();
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task Any_text_gives_results_or_says_that_there_are_none()
    {
        string[] known = ["--peers", "the", "leader ", " +leader -vote", "term:leader^", "leader~", "lead*", "C#"];
        string[] unknown = [" ", ":", "--", "*", "\\", "(", "[xyzzy-", "<b>xyzzy</b>", "xyzzy", "日本語", "🙂"];

        var found = await Search([.. known, .. unknown]);

        found.Where(search => search.Value.Length > 0).Select(search => search.Key).ShouldBe(known, ignoreOrder: true);
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task A_reader_types_in_a_page_of_a_folder_and_opens_the_result()
    {
        await using var served = await BuiltSite.Serve();
        await using var window = await chromium.Open(served, path: $"{BuiltSite.Prefix}/{Settings.Path}");
        var page = window.Page;
        var box = page.Locator("#search-query");
        var first = page.Locator("#search-results .item-title a").First;

        await box.FillAsync("xyzzy:");
        await Expect(page.Locator("#search-results")).ToContainTextAsync("No results");
        await box.ClearAsync();
        await box.PressSequentiallyAsync("MachineTester");
        await Expect(first).ToContainTextAsync("Class MachineTester");
        var opened = await page.RunAndWaitForPopupAsync(() => first.ClickAsync());

        await Expect(opened.Locator("article h1")).ToContainTextAsync("Class MachineTester");
        window.Complaints.ShouldBeEmpty();
    }

    /// <summary>Pages that share a name cannot all be first, so they may come in any order.</summary>
    async Task ShouldFind(SitePage[] pages, int amongFirst = 1, IEnumerable<SitePage>? namesakes = null)
    {
        pages.ShouldNotBeEmpty();
        var sharing = pages.Concat(namesakes ?? []).ToLookup(page => page.Name, StringComparer.OrdinalIgnoreCase);

        var found = await Search(pages.Select(page => page.Name));

        pages.Where(page => !found[page.Name].Take(amongFirst - 1 + sharing[page.Name].Count())
                .Contains($"{BuiltSite.Prefix}/{page.Path}"))
            .Select(page => $"'{page.Name}' gives {string.Join(", ", found[page.Name].Take(3))}; not {page.Path}")
            .ShouldBeEmpty();
    }

    /// <summary>Returns the paths on the first page of each query's results.</summary>
    async Task<Dictionary<string, string[]>> Search(IEnumerable<string> texts)
    {
        // The same query twice would not change the page, and the script waits for a change.
        var queries = texts.Distinct().ToArray();
        await using var served = await BuiltSite.Serve();
        await using var window = await chromium.Open(served, path: $"{BuiltSite.Prefix}/index.html");
        await Expect(window.Page.Locator("#search-query")).ToBeEnabledAsync();

        var search = window.Page.EvaluateAsync<string[][]>(SearchEach, queries);
        // After an error in the search no answer comes, and the complaint says why.
        await Eventually.Holds("the search answers or fails", () => search.IsCompleted || window.Complaints.Count > 0);

        window.Complaints.ShouldBeEmpty();
        return queries.Zip(await search).ToDictionary();
    }

    [GeneratedRegex(@"(?<=^\| `)akka\.raft\.[\w.-]+(?=`)", RegexOptions.Multiline)]
    private static partial Regex SettingKey();

    [GeneratedRegex(@"(?<=`)--\w[\w-]*")]
    private static partial Regex Option();
}

using AkkaRaft.Dashboard.Tests.Serving;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>The <see cref="BuiltSite"/> on a narrow screen.</summary>
[Collection(nameof(Chromium)), Slow]
public sealed class SitePhoneTests(Chromium chromium)
{
    const int Width = 360;

    /// <summary>Only a block of code may scroll sideways, because its lines must not break.</summary>
    const string IsTooWide = """
        () => [document.documentElement, ...document.querySelectorAll('.table-responsive, pre.mermaid')]
          .some(box => box.scrollWidth > box.clientWidth)
        """;

    /// <summary>
    /// Shows each page's article in the open page, which has the same frame and styles. Loading hundreds of pages with
    /// their scripts would take minutes.
    /// </summary>
    const string TooWideOf = $$"""
        async ([prefix, pages]) => {
          const theme = await import(`${prefix}/public/main.js`);
          const texts = await Promise.all(pages.map(async page => (await fetch(`${prefix}/${page}`)).text()));
          const base = document.head.appendChild(document.createElement('base'));
          const tooWide = [];
          for (const [index, page] of pages.entries()) {
            const parsed = new DOMParser().parseFromString(texts[index], 'text/html');
            base.href = `${prefix}/${page}`;
            document.querySelector('article').replaceWith(parsed.querySelector('article'));
            theme.default.start();
            await Promise.all([...document.querySelectorAll('article img')].map(image => image.decode()));
            if (({{IsTooWide}})()) tooWide.push(page);
          }
          return tooWide;
        }
        """;

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task No_page_is_wider_than_a_phone()
    {
        await using var served = await BuiltSite.Serve();
        await using var window = await Open(served, "index.html");

        var tooWide = await window.Page.EvaluateAsync<string[]>(
            TooWideOf, new object[] { BuiltSite.Prefix, BuiltSite.Pages.ToArray() });

        tooWide.ShouldBeEmpty();
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task A_table_fits_and_each_cell_names_its_column()
    {
        await using var served = await BuiltSite.Serve();
        await using var window = await Open(served, BuiltSite.Settings.Path);
        var column = await window.Page.Locator("article th").Nth(1).TextContentAsync();

        var label = await window.Page.Locator("article td").Nth(1)
            .EvaluateAsync<string>("cell => getComputedStyle(cell, '::before').content");

        label.ShouldContain(column!);
        (await window.Page.EvaluateAsync<bool>(IsTooWide)).ShouldBeFalse();
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task A_diagram_fits_until_it_is_tapped()
    {
        await using var served = await BuiltSite.Serve();
        await using var window = await Open(served, BuiltSite.Diagrams.MaxBy(page => page.Value).Key);
        var diagrams = await window.Page.Locator("pre.mermaid").AllAsync();
        (await window.Page.EvaluateAsync<bool>(IsTooWide)).ShouldBeFalse();

        foreach (var diagram in diagrams) await diagram.ClickAsync();

        (await window.Page.EvaluateAsync<bool>(IsTooWide)).ShouldBeTrue();
        (await window.Page.EvaluateAsync<int>("document.documentElement.scrollWidth")).ShouldBe(Width);
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task The_results_of_a_search_fit()
    {
        await using var served = await BuiltSite.Serve();
        await using var window = await Open(served, "index.html");
        var longest = BuiltSite.Types.MaxBy(type => type.Name.Length)!.Name;

        await window.Page.GetByLabel("Toggle navigation").ClickAsync();
        await window.Page.Locator("#search-query").FillAsync(longest);

        await Expect(window.Page.Locator("#search-results .item-title").First).ToContainTextAsync(longest);
        (await window.Page.EvaluateAsync<bool>(IsTooWide)).ShouldBeFalse();
    }

    async Task<Window> Open(ServedPage served, string page)
    {
        var window = await chromium.Open(
            served, opened => opened.SetViewportSizeAsync(Width, 780), $"{BuiltSite.Prefix}/{page}");
        await window.Page.WaitForFunctionAsync("window.docfx?.ready");
        return window;
    }
}

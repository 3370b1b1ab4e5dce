using System.Net;
using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>The pages and links of the <see cref="BuiltSite"/>.</summary>
[Collection(nameof(Chromium)), Slow]
public sealed partial class SiteTests(Chromium chromium)
{
    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task Each_diagram_is_drawn_without_another_host()
    {
        await using var served = await BuiltSite.Serve();
        BuiltSite.Diagrams.ShouldNotBeEmpty();
        foreach (var (guide, count) in BuiltSite.Diagrams)
        {
            await using var window = await chromium.Open(served,
                page => page.RouteAsync(url => !new Uri(url).IsLoopback, route => route.AbortAsync()),
                $"{BuiltSite.Prefix}/{guide}");
            await window.Page.WaitForFunctionAsync("window.docfx?.ready");

            await Expect(window.Page.Locator("pre.mermaid svg")).ToHaveCountAsync(count);
            await Expect(window.Page.Locator("pre.mermaid .error-icon")).ToHaveCountAsync(0);
            window.Complaints.ShouldBeEmpty(guide);
        }
    }

    [FactWith(Needs.Chromium | Needs.DocFx)]
    public async Task The_menu_leads_to_a_guide_and_the_guide_to_a_file_of_the_repository()
    {
        await using var served = await BuiltSite.Serve();
        await using var window = await chromium.Open(served, path: $"{BuiltSite.Prefix}/index.html");
        var page = window.Page;

        await page.Locator("#navbar").GetByText("Manual").ClickAsync();
        await page.Locator("#toc").GetByText("Deployment", new() { Exact = true }).ClickAsync();
        await page.Locator("article").GetByRole(AriaRole.Link, new() { Name = "kubernetes.yaml" }).ClickAsync();

        await Expect(page.Locator("body")).ToContainTextAsync("kind: StatefulSet");
    }

    [FactWith(Needs.DocFx)]
    public void No_link_is_broken()
    {
        var pages = Directory.GetFiles(BuiltSite.Folder, "*.html", SearchOption.AllDirectories)
            .ToDictionary(file => file, File.ReadAllText);
        var links = pages.SelectMany(page => Link().Matches(page.Value)
            .Select(link => (Page: page.Key, To: WebUtility.HtmlDecode(link.Groups["to"].Value)))).Distinct().ToList();

        links.Count.ShouldBeGreaterThan(5000);
        links.Where(link => !Leads(link.Page, link.To)).ShouldBeEmpty();
        // What DocFX leaves of a reference to a type that it cannot resolve.
        pages.Keys.Where(page => pages[page].Contains("<xref", StringComparison.Ordinal)).ShouldBeEmpty();

        bool Leads(string page, string to)
        {
            var parts = to.Split('#', 2).Select(Uri.UnescapeDataString).ToArray();
            var file = parts[0] == "" ? page : Path.GetFullPath(parts[0], Path.GetDirectoryName(page)!);
            return file.StartsWith(BuiltSite.Folder, StringComparison.Ordinal) && File.Exists(file)
                && (parts is [_] or [_, ""] || pages[file].Contains($"id=\"{parts[1]}\"", StringComparison.Ordinal));
        }
    }

    [FactWith(Needs.DocFx)]
    public void Each_page_of_the_manual_and_each_public_type_has_a_page()
    {
        BuiltSite.Types.Count().ShouldBeGreaterThan(100);
        BuiltSite.Guides.Concat(BuiltSite.Types).Select(page => page.Path).Except(BuiltSite.Pages).ShouldBeEmpty();
    }

    [FactWith(Needs.DocFx)]
    public void Each_page_has_a_title() =>
        BuiltSite.Pages.Where(page => !Title().IsMatch(BuiltSite.Read(page))).ShouldBeEmpty();

    [FactWith(Needs.DocFx)]
    public void The_API_reference_links_each_guide_that_it_cites()
    {
        var articles = BuiltSite.Pages.Where(page => page.StartsWith("api/", StringComparison.Ordinal))
            .ToDictionary(page => page, page => BuiltSite.Read(page).Split("<article")[1]);
        var links = articles.Values.SelectMany(article => LinkToGuide().Matches(article))
            .Select(link => link.Groups["page"].Value).ToList();

        articles.Keys.Where(page => Citation().IsMatch(articles[page])).ShouldBeEmpty();
        links.ShouldNotBeEmpty();
        links.Except(BuiltSite.Guides.Select(guide => guide.Path)).ShouldBeEmpty();
    }

    // Links to other hosts are not followed, because tests use only loopback.
    [GeneratedRegex("""<(?:a|img|link|script)\b[^>]*? (?:href|src)="(?<to>[^":]*)"[ >/]""")]
    private static partial Regex Link();

    [GeneratedRegex(@"<title>\s*[^|\s]")]
    private static partial Regex Title();

    [GeneratedRegex(@"docs/[\w/-]+\.md")]
    private static partial Regex Citation();

    [GeneratedRegex("""<a href="\.\./(?<page>docs/[^"#]+)[^>]*>[^<]""")]
    private static partial Regex LinkToGuide();
}

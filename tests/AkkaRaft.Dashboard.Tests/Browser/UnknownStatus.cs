using System.Text.RegularExpressions;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>What a page must say when it has lost its server.</summary>
internal static class UnknownStatus
{
    public static async Task IsShownEverywhere(IPage page)
    {
        await Expect(page.Locator("#level")).ToHaveTextAsync("Status unknown");
        await Expect(page.Locator("#head")).ToHaveAttributeAsync("data-level", "bad");
        await Expect(page.Locator("#verdict")).ToContainTextAsync("knows nothing");
        await Expect(page.Locator("#facts")).ToBeHiddenAsync();
        await Expect(page).ToHaveTitleAsync(new Regex("^Status unknown: "));

        // A browser keeps the old icon if it cannot load the new one.
        await Expect(page.Locator("#icon")).Not.ToHaveAttributeAsync("href", new Regex(@"/icon\.svg$"));
        await page.EvaluateAsync("() => Object.assign(new Image(), { src: icon.href }).decode()");

        // Without a clipboard, the page shows the text.
        await page.EvaluateAsync("() => { Object.defineProperty(navigator, 'clipboard', { value: undefined }); }");
        await page.Locator("#copy").ClickAsync();
        var report = await page.Locator("#ask-report").InputValueAsync();
        await page.Locator("#ask-no").ClickAsync();
        report.Split('\n')[0].ShouldEndWith("UTC: Status unknown");
        report.ShouldContain("knows nothing");
        report.ShouldNotContain("Healthy", Case.Sensitive);
        report.ShouldNotContain("Follower", Case.Sensitive);
    }
}

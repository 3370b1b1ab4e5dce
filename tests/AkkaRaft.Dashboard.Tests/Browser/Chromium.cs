using AkkaRaft.Build;
using AkkaRaft.Dashboard.Tests.Serving;
using Microsoft.Playwright;

namespace AkkaRaft.Dashboard.Tests.Browser;

/// <summary>One browser for all tests; each gets a window of its own.</summary>
public sealed class Chromium : IAsyncLifetime
{
    // A busy machine takes its time.
    const float Patience = 60_000;

    IPlaywright? _playwright;
    IBrowser? _browser;

    public async Task InitializeAsync()
    {
        if (Prerequisites.Browser is not { } program) return;
        Assertions.SetDefaultExpectTimeout(Patience);
        _playwright = await Playwright.CreateAsync();
        _browser = await _playwright.Chromium.LaunchAsync(new BrowserTypeLaunchOptions { ExecutablePath = program });
    }

    public async Task DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        _playwright?.Dispose();
    }

    internal async Task<Window> Open(ServedPage served, Func<IPage, Task>? prepare = null, string path = "/raft")
    {
        var page = await _browser!.NewPageAsync();
        page.SetDefaultTimeout(Patience);
        var window = new Window(page);
        if (prepare is not null) await prepare(page);
        await page.GotoAsync(new Uri(served.Browser.BaseAddress!, path).ToString());
        return window;
    }

    /// <summary>Opens a page that another process serves.</summary>
    internal async Task<Window> OpenAddress(string address, Func<IPage, Task>? prepare = null)
    {
        var page = await _browser!.NewPageAsync();
        page.SetDefaultTimeout(Patience);
        var window = new Window(page);
        if (prepare is not null) await prepare(page);
        await page.GotoAsync(address);
        return window;
    }
}

/// <summary>A page, and what the browser complains of: errors in scripts, and what the policy forbids.</summary>
internal sealed class Window : IAsyncDisposable
{
    readonly List<string> _complaints = [];

    public Window(IPage page)
    {
        Page = page;
        page.PageError += (_, error) => Note(error);
        page.Console += (_, message) =>
        {
            if (message.Type is "error" or "warning") Note(message.Text);
        };
    }

    public IPage Page { get; }

    public IReadOnlyList<string> Complaints
    {
        get
        {
            lock (_complaints) return [.. _complaints];
        }
    }

    public ILocator RowOf(string node) => Page.Locator("#nodes > tr").Filter(new LocatorFilterOptions
        { Has = Page.Locator(".id").GetByText(node, new LocatorGetByTextOptions { Exact = true }) });

    public async ValueTask DisposeAsync() => await Page.CloseAsync();

    void Note(string complaint)
    {
        lock (_complaints) _complaints.Add(complaint);
    }
}

[CollectionDefinition(nameof(Chromium))]
public sealed class ChromiumTests : ICollectionFixture<Chromium>;

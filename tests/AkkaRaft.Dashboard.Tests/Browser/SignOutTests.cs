using System.Security.Claims;
using AkkaRaft.Dashboard.Tests.Serving;
using AkkaRaft.Tests.Groups;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Playwright;
using static Microsoft.Playwright.Assertions;

namespace AkkaRaft.Dashboard.Tests.Browser;

[Collection(nameof(Chromium)), Slow]
public sealed class SignOutTests(Chromium chromium)
{
    [FactWith(Needs.Chromium)]
    public async Task A_sign_out_elsewhere_stops_the_data_until_the_viewer_signs_in_again()
    {
        await using var cluster = new LocalCluster(1, "dashboard-sign-out");
        var client = await cluster.StartAll<Shelves>();
        await client.Propose(new Shelve(["Emma"]), TimeSpan.FromMinutes(1));
        var streams = 0;
        await using var served = await ServedPage.Mapped(AddCookies, app =>
        {
            app.Use(async (context, next) =>
            {
                var stream = context.Request.Path == "/raft/live" ? 1 : 0;
                Interlocked.Add(ref streams, stream);
                await next(context);
                Interlocked.Add(ref streams, -stream);
            });
            MapPages(app, client);
        }, "Production");
        await using var window = await chromium.Open(served);
        var page = window.Page;
        await page.Locator("#data summary").ClickAsync();
        await page.Locator("#data-table").SelectOptionAsync("books");
        await Expect(page.Locator("#data-rows")).ToContainTextAsync("Emma");

        // Like another tab, this request shares the page's cookies.
        await page.APIRequest.GetAsync($"{served.Browser.BaseAddress}sign-out");

        await Expect(page.Locator("#verdict")).ToHaveTextAsync("You are signed out.");
        (await page.TitleAsync()).ShouldStartWith("Status unknown");
        await Expect(page.Locator("#nodes")).ToBeHiddenAsync();
        await Expect(page.Locator("#data-rows tr")).ToHaveCountAsync(0);
        await Eventually.Holds("the stream has ended", () => Volatile.Read(ref streams) == 0);

        await page.GetByRole(AriaRole.Button, new() { Name = "Sign in again" }).ClickAsync();
        await Expect(window.RowOf("1").Locator(".role")).ToHaveTextAsync("Leader");
    }

    static void AddCookies(WebApplicationBuilder builder)
    {
        builder.Services.AddDataProtection().UseEphemeralDataProtectionProvider();
        builder.Services.AddAuthentication().AddCookie(cookies => cookies.LoginPath = "/sign-in");
        builder.Services.AddAuthorizationBuilder().AddPolicy("ops", policy => policy.RequireAuthenticatedUser());
    }

    static void MapPages(WebApplication app, RaftClient client)
    {
        // On its login path, the cookie handler redirects back to the page that was asked for.
        app.MapGet("/sign-in", (HttpContext context) =>
            context.SignInAsync(new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, "ada")], "test"))));
        app.MapGet("/sign-out", (HttpContext context) => context.SignOutAsync());
        app.MapRaftDashboard("/raft", options =>
        {
            options.Clients.Add(client);
            (options.ReadPolicy, options.DataPolicy) = ("ops", "ops");
        });
    }
}

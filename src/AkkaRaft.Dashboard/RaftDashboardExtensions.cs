using AkkaRaft.Dashboard.Serving;
using AkkaRaft.Dashboard.Watching;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Dashboard;

/// <summary>Adds the dashboard to an ASP.NET Core application.</summary>
public static class RaftDashboardExtensions
{
    /// <summary>Serves a page that shows the state of this process's groups, even without a leader.</summary>
    /// <remarks>Without a <see cref="RaftDashboardOptions.ReadPolicy"/>, the page answers 403. Only in the Development
    /// environment do browsers on this machine get it without one, at <c>http://localhost</c>.</remarks>
    /// <param name="endpoints">The application.</param>
    /// <param name="pattern">The path of the page.</param>
    /// <param name="configure">Sets who may see it, and what it shows.</param>
    /// <returns>For further conditions, which all requests of the page have to meet.</returns>
    /// <exception cref="InvalidOperationException">A policy is not known to the application.</exception>
    public static IEndpointConventionBuilder MapRaftDashboard(this IEndpointRouteBuilder endpoints,
        string pattern = "/raft", Action<RaftDashboardOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        var options = new RaftDashboardOptions();
        configure?.Invoke(options);

        var services = endpoints.ServiceProvider;
        var groups = new GroupClients(() => options.Clients.Count > 0 ? options.Clients : RaftClient.OfThisProcess);
        var access = new Access(options, services);
        var poller = new Poller(groups, TimeProvider.System, [.. options.Tables]);
        if (options.KeepsHistory && services.GetService<IHostApplicationLifetime>() is { } host)
            host.ApplicationStarted.Register(() => _ = poller.KeepHistory(host.ApplicationStopping));
        var state = new StateAnswers(poller, access, options, services);
        var acts = new Acts(groups, access, options, services, TimeProvider.System);

        var page = endpoints.MapGroup(pattern);
        // Replaces the application's fallback policy. Access checks it again, even under AllowAnonymous.
        if (options.ReadPolicy is { } policy) page.RequireAuthorization(policy);
        page.MapGet("", Guarded(PageFiles.Page));
        foreach (var name in PageFiles.Names) page.MapGet(name, Guarded(context => PageFiles.File(context, name)));
        page.MapGet("data", ForScripts(state.Now)).DisableCookieRedirect();
        page.MapGet("live", ForScripts(state.Live)).DisableCookieRedirect();
        page.MapGet("rights", ForScripts(state.Rights)).DisableCookieRedirect();
        page.MapGet("rows", ForScripts(new RowAnswers(groups, access, services).Get)).DisableCookieRedirect();
        page.MapGet("token", ForScripts(acts.Token)).DisableCookieRedirect();
        page.MapPost("transfer", ForScripts(acts.Transfer)).DisableCookieRedirect();
        page.MapPost("command", ForScripts(acts.Run)).DisableCookieRedirect();
        return page;

        RequestDelegate ForScripts(RequestDelegate answer) => Guarded(answer, isForScripts: true);

        RequestDelegate Guarded(RequestDelegate answer, bool isForScripts = false) => async context =>
        {
            Answers.AddHeaders(context.Response);
            if (await access.MayRead(context, isForScripts).NoContext()) await answer(context).NoContext();
        };
    }
}

using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>Authorizes dashboard requests: who may see the page, use its buttons, and read rows.</summary>
internal sealed class Access
{
    readonly RaftDashboardOptions _options;
    readonly IServiceProvider _services;

    public Access(RaftDashboardOptions options, IServiceProvider services)
    {
        (_options, _services) = (options, services);
        foreach (var name in new[] { options.ReadPolicy, options.ActPolicy, options.DataPolicy }.OfType<string>())
        {
            var policies = services.GetService<IAuthorizationPolicyProvider>() ?? throw new InvalidOperationException(
                $"The dashboard needs the authorization policy \"{name}\": define it in AddAuthorization.");
            if (policies.GetPolicyAsync(name) is { IsCompletedSuccessfully: true, Result: null }) throw Unknown(name);
        }
    }

    /// <summary>Whether the viewer may read. If not, the response has been written.</summary>
    public async Task<bool> MayRead(HttpContext context, bool isForScripts)
    {
        var why = OtherSites.WhyNot(context.Request)
            ?? (isForScripts ? OtherSites.WhyNotForScript(context.Request) : null)
            ?? (_options.ReadPolicy is null ? WhyNotWithoutPolicy(context) : null);
        if (why is not null)
        {
            await Answers.Refuse(context, StatusCodes.Status403Forbidden, why).NoContext();
            return false;
        }

        if (_options.ReadPolicy is null) return true;
        var (policy, result) = await Evaluate(context, _options.ReadPolicy).NoContext();
        if (result.Succeeded) return true;
        // Lets the application respond, for example with a redirect to its login page.
        await _services.GetRequiredService<IAuthorizationMiddlewareResultHandler>()
            .HandleAsync(_ => Task.CompletedTask, context, policy, result).NoContext();
        return false;
    }

    /// <summary>Why the viewer may not use the page's buttons; null if it may.</summary>
    public async Task<string?> WhyNotAct(HttpContext context)
    {
        if (_options.ActPolicy is null)
        {
            const string option = nameof(_options.ActPolicy);
            return _options.LocalBrowsersMayAct
                ? LocalBrowser.WhyNot(context, option)
                : "This dashboard is read-only. To enable actions, set the authorization policy that users must meet: "
                + $"{LocalBrowser.HowToAllow(option)}.";
        }

        return (await Evaluate(context, _options.ActPolicy).NoContext()).Result.Succeeded
            ? null
            : $"This action requires the authorization policy \"{_options.ActPolicy}\". Nothing was done.";
    }

    /// <summary>Why the viewer may not read rows; null if it may.</summary>
    public async Task<string?> WhyNotBrowse(HttpContext context)
    {
        if (_options.DataPolicy is null)
        {
            const string option = nameof(_options.DataPolicy);
            return _options.LocalBrowsersMayReadRows && IsDevelopment
                ? LocalBrowser.WhyNot(context, option)
                : "Rows are off, because they show your users' data. To see them, run \"akkaraft dashboard --rows\". "
                + $"Or set an option of the service's dashboard: {option}, or in the Development environment "
                + $"{nameof(_options.LocalBrowsersMayReadRows)}.";
        }

        return (await Evaluate(context, _options.DataPolicy).NoContext()).Result.Succeeded
            ? null
            : $"Reading rows requires the authorization policy \"{_options.DataPolicy}\".";
    }

    bool IsDevelopment => _services.GetService<IHostEnvironment>()?.IsDevelopment() == true;

    // A proxy on this machine can look exactly like a local browser, so that test protects no deployed service.
    string? WhyNotWithoutPolicy(HttpContext context) =>
        IsDevelopment
            ? LocalBrowser.WhyNot(context, nameof(_options.ReadPolicy))
            : "Outside the Development environment, the dashboard needs an authorization policy. Set the one that "
                + $"viewers must meet: {LocalBrowser.HowToAllow(nameof(_options.ReadPolicy))}. Or run akkaraft "
                + "dashboard, which serves this page on your own machine.";

    async Task<(AuthorizationPolicy Policy, PolicyAuthorizationResult Result)> Evaluate(HttpContext context,
        string name)
    {
        var policy = await _services.GetRequiredService<IAuthorizationPolicyProvider>().GetPolicyAsync(name).NoContext()
            ?? throw Unknown(name);
        var evaluator = _services.GetRequiredService<IPolicyEvaluator>();
        var user = await evaluator.AuthenticateAsync(policy, context).NoContext();
        return (policy, await evaluator.AuthorizeAsync(policy, user, context, context).NoContext());
    }

    static InvalidOperationException Unknown(string policy) => new(
        $"The dashboard needs the authorization policy \"{policy}\", which AddAuthorization does not define.");
}

using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using AkkaRaft.Dashboard.Watching;
using AkkaRaft.Model;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>The endpoints of the page's buttons. Each action is logged with its user.</summary>
internal sealed partial class Acts(GroupClients groups, Access access, RaftDashboardOptions options,
    IServiceProvider services, TimeProvider time)
{
    const int MaxBytes = 4096;

    static readonly TimeSpan LongestAct = TimeSpan.FromMinutes(1);

    static readonly JsonSerializerOptions Strict = new(JsonSerializerDefaults.Web)
        { RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true };

    readonly ActTokens _tokens = new(services);
    readonly ILogger _log = services.GetService<ILoggerFactory>()?.CreateLogger("AkkaRaft.Dashboard")
        ?? NullLogger.Instance;

    public async Task Token(HttpContext context)
    {
        if (await access.WhyNotAct(context).NoContext() is { } why)
            await Answers.Refuse(context, StatusCodes.Status403Forbidden, why).NoContext();
        else await Answers.Json(context, new { token = _tokens.Make(context) }).NoContext();
    }

    public async Task Transfer(HttpContext context)
    {
        if (await Read<TransferOrder>(context).NoContext() is not { } order) return;
        if (await TargetOf(context, order.Group, order.To).NoContext() is not var (client, target)) return;
        var to = target.Node;
        var whom = to is null ? "any node" : $"node {to}";
        await Do(context, $"transfer leadership of {order.Group} to {whom}", async ended =>
        {
            // A late click must not take leadership from a leader other than the one that the page showed.
            var now = await client.FindLeader(cancellationToken: ended).NoContext();
            if (now.Node != to && (now.Node.Value != order.Leader || (order.Term ?? now.Term.Value) != now.Term.Value))
                throw new InvalidOperationException($"The leader has changed: it is node {now.Node}, in term "
                    + $"{now.Term}. Nothing was done. Check the group's current state before you retry.");
            var leader = await client.TransferLeadership(to, cancellationToken: ended).NoContext();
            return new Outcome($"Node {leader.Node} is the leader in term {leader.Term}.", leader.Node.Value,
                leader.Term.Value);
        }).NoContext();
    }

    public async Task Run(HttpContext context)
    {
        if (await Read<CommandOrder>(context).NoContext() is not { } order) return;
        if (options.Commands.FirstOrDefault(one => one.Name == order.Command) is not { } command)
            await Refuse(context, $"Unknown command \"{order.Command}\".").NoContext();
        else if (command.NeedsNode && order.Node is null)
            await Refuse(context, $"The command \"{order.Command}\" requires a node.").NoContext();
        else if (await TargetOf(context, order.Group, command.NeedsNode ? order.Node : null).NoContext()
            is var (_, target))
        {
            var node = target.Node is { } one ? $"node {one} of " : "";
            await Do(context, $"run \"{command.Name}\" for {node}{order.Group}",
                async ended => new Outcome(await command.Run(target, ended).NoContext())).NoContext();
        }
    }

    /// <summary>Resolves the group and node of a request. Null if it has sent an error response.</summary>
    async Task<(RaftClient Client, RaftDashboardTarget Target)?> TargetOf(HttpContext context, string group,
        string? node)
    {
        if (groups.Find(group) is not { } client)
        {
            await Refuse(context, $"Unknown group \"{group}\".").NoContext();
            return null;
        }

        try
        {
            return (client, new RaftDashboardTarget(client.Settings.ClusterId, client.Settings.GroupId)
                { Node = node is null ? null : NodeId.Parse(node) });
        }
        catch (FormatException cause)
        {
            await Refuse(context, cause.Message).NoContext();
            return null;
        }
    }

    /// <summary>Authorizes the request and parses its body. Null if it has sent an error response.</summary>
    async Task<T?> Read<T>(HttpContext context) where T : class
    {
        if (await access.WhyNotAct(context).NoContext() is { } why)
        {
            await Answers.Refuse(context, StatusCodes.Status403Forbidden, why).NoContext();
            return null;
        }

        if (!_tokens.IsIn(context))
        {
            await Refuse(context, $"The header {ActTokens.Header} has no valid token. Reload the page.").NoContext();
            return null;
        }

        if (context.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } size)
            size.MaxRequestBodySize = MaxBytes;
        try
        {
            if (context.Request.HasJsonContentType()
                && await context.Request.ReadFromJsonAsync<T>(Strict, context.RequestAborted).NoContext() is { } order)
                return order;
        }
        catch (Exception cause) when (cause is JsonException or BadHttpRequestException)
        {
            // Rejected below.
        }

        await Refuse(context, "The request body is not the expected JSON.").NoContext();
        return null;
    }

    [SuppressMessage("Design", "CA1031", Justification = "A command is the application's, and may fail in any way.")]
    async Task Do(HttpContext context, string what, Func<CancellationToken, Task<Outcome>> act)
    {
        var user = ActTokens.UserOf(context.User) is { Length: > 0 } name
            ? string.Concat(name.Select(letter => char.IsControl(letter) ? ' ' : letter))
            : "(nobody)";
        Asked(_log, user, context.Connection.RemoteIpAddress?.ToString(), what);
        // A browser that disconnects does not cancel the action, whose outcome is logged.
        using var limit = new CancellationTokenSource(LongestAct, time);
        int? refusal = null;
        Outcome outcome;
        try
        {
            outcome = await act(limit.Token).NoContext();
            Done(_log, user, what, outcome.Text);
        }
        catch (Exception cause)
        {
            var isLate = cause is OperationCanceledException && limit.IsCancellationRequested;
            outcome = new Outcome(isLate
                ? $"The action did not finish within {Phrase.Time(LongestAct)}, and may still complete."
                : cause.Message);
            refusal = isLate || cause is IRaftFailure { IsSurelyNotApplied: false }
                ? StatusCodes.Status504GatewayTimeout
                : StatusCodes.Status409Conflict;
            Failed(_log, user, what, outcome.Text);
        }

        if (context.RequestAborted.IsCancellationRequested) return;
        if (refusal is { } status) await Answers.Refuse(context, status, outcome.Text).NoContext();
        else await Answers.Json(context, new { done = true, outcome.Text, outcome.Leader, outcome.Term }).NoContext();
    }

    static Task Refuse(HttpContext context, string why) =>
        Answers.Refuse(context, StatusCodes.Status400BadRequest, $"{why} Nothing was done.");

    [LoggerMessage(LogLevel.Information, "{User} at {Address} requested: {Act}")]
    static partial void Asked(ILogger log, string user, string? address, string act);

    [LoggerMessage(LogLevel.Information, "Completed for {User}: {Act}. {Answer}")]
    static partial void Done(ILogger log, string user, string act, string answer);

    [LoggerMessage(LogLevel.Warning, "Failed for {User}, or outcome unknown: {Act}. {Error}")]
    static partial void Failed(ILogger log, string user, string act, string error);

    // Leader and Term are those that the page showed. Term is null if the page could not reach the leader.
    sealed record TransferOrder(string Group, string Leader, long? Term = null, string? To = null);

    sealed record CommandOrder(string Command, string Group, string? Node = null);

    // After a transfer, the page shows the text only as long as this leader and this term last.
    sealed record Outcome(string Text, string? Leader = null, long? Term = null);
}

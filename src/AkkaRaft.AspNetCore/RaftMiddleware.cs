using Akka.Actor;
using AkkaRaft.Client;
using AkkaRaft.Hosting.Stopping;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.AspNetCore;

/// <summary>The middleware of <c>UseRaft</c>: maps Raft failures to responses, and drains clients.</summary>
internal sealed class RaftMiddleware(RequestDelegate next, HostDrain drain, ILogger<RaftMiddleware> log)
{
    public async Task InvokeAsync(HttpContext context)
    {
        context.Response.OnStarting(CloseIfDraining, context);
        var effects = CommandEffects.Current.Value = new CommandEffects();
        try
        {
            await Answer(context).NoContext();
        }
        catch (Exception error) when (error is IRaftFailure && !context.Response.HasStarted)
        {
            var answer = FailureAnswer.Of(error, effects, ProxiedFor(context));
            // A refusal is an ordinary answer. A reused key stays a warning: the endpoint may be its cause.
            var level = answer.IsRefusal ? LogLevel.Debug : LogLevel.Warning;
            if (log.IsEnabled(level))
                log.Log(level, error, "{Method} {Path} is answered with {Status}.", context.Request.Method,
                    context.Request.Path, answer.Status);
            context.Response.Clear();
            if (answer.RetryAfter is { } wait)
                context.Response.Headers.RetryAfter = wait.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
            await TypedResults.Problem(detail: answer.Detail, statusCode: answer.Status, title: answer.Title,
                extensions: ProblemMembers.Of(answer, context, log)).ExecuteAsync(context).NoContext();
        }
    }

    /// <summary>The commands of the groups' actors, if some of them may be this request's; otherwise null.</summary>
    static ProxiedCommands? ProxiedFor(HttpContext context)
    {
        if (HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method)) return null;
        return context.RequestServices.GetService<ActorSystem>() is { } system
            && ProxiedCommands.Of(system) is { Exist: true } proxied ? proxied : null;
    }

    /// <summary>Makes the client open a new connection, which a load balancer routes to another host.</summary>
    Task CloseIfDraining(object state)
    {
        var context = (HttpContext)state;
        // HTTP/2 has no such header; the web server closes those connections itself. A web socket needs "Upgrade" in
        // it.
        if (drain.IsDraining && HttpProtocol.IsHttp11(context.Request.Protocol)
            && context.Response.StatusCode != StatusCodes.Status101SwitchingProtocols)
            context.Response.Headers.Connection = "close";
        return Task.CompletedTask;
    }

    async Task Answer(HttpContext context)
    {
        var stream = new StreamDrain(context, drain.Over);
        await using var ending = stream.NoContext();
        HostDrain.BeginFeed.Value = stream.BeginFeed;
        try
        {
            await next(context).NoContext();
        }
        catch (OperationCanceledException cancelled) when (stream.IsDrained)
        {
            // A stream ends cleanly here, even before its first event, because a browser reconnects only after status
            // 200. The outcome of any other request is unknown.
            if (context.Response.HasStarted || HttpMethods.IsGet(context.Request.Method)) return;
            throw new OutcomeUnknownException("The host stops, and has ended the request before its answer began. "
                + "What the endpoint had sent to a group may be applied.", cancelled);
        }
    }
}

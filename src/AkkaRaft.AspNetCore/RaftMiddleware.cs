using AkkaRaft.Hosting.Stopping;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.AspNetCore;

/// <summary>See <see cref="RaftApplicationExtensions.UseRaft"/>.</summary>
internal sealed class RaftMiddleware(RequestDelegate next, HostDrain drain, ILogger<RaftMiddleware> log)
{
    public async Task InvokeAsync(HttpContext context)
    {
        context.Response.OnStarting(SendAway, context);
        try
        {
            await Answer(context).NoContext();
        }
        catch (Exception error) when (error is IRaftFailure && !context.Response.HasStarted)
        {
            var answer = FailureAnswer.Of(error);
            log.LogWarning(error, "{Method} {Path} is answered with {Status}.", context.Request.Method,
                context.Request.Path, answer.Status);
            context.Response.Clear();
            if (answer.RetryAfter is { } wait)
                context.Response.Headers.RetryAfter = wait.TotalSeconds.ToString("0", CultureInfo.InvariantCulture);
            await TypedResults.Problem(detail: answer.Detail, statusCode: answer.Status).ExecuteAsync(context)
                .NoContext();
        }
    }

    /// <summary>Lets a client take another connection, which a load balancer gives to another host.</summary>
    Task SendAway(object state)
    {
        var context = (HttpContext)state;
        // HTTP/2 has no such header: the web server itself ends its connections. That of a web socket says "Upgrade".
        if (drain.IsDraining && HttpProtocol.IsHttp11(context.Request.Protocol)
            && context.Response.StatusCode != StatusCodes.Status101SwitchingProtocols)
            context.Response.Headers.Connection = "close";
        return Task.CompletedTask;
    }

    async Task Answer(HttpContext context)
    {
        var end = new StreamEnd(context, drain.Over);
        await using var ending = end.NoContext();
        var feeds = FeedsOfRequest.Current.Value = new FeedsOfRequest(drain.Over);
        try
        {
            await next(context).NoContext();
        }
        catch (OperationCanceledException cancelled) when (end.HasCome || feeds.AreEnded)
        {
            // A stream ends here, whole. So does one without an event so far: a browser comes back only after status
            // 200. Whatever else was asked for may have been done, or not.
            if (context.Response.HasStarted || HttpMethods.IsGet(context.Request.Method)) return;
            throw new OutcomeUnknownException("The host stops, and has ended the request before its answer began. "
                + "What the endpoint had sent to a group may be applied.", cancelled);
        }
    }
}

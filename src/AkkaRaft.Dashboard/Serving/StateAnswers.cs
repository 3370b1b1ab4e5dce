using System.Net.Mime;
using System.Text.Json;
using AkkaRaft.Dashboard.Watching;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Dashboard.Serving;

/// <summary>Serves the groups' state as JSON: once, or as an event stream with an update each second.</summary>
internal sealed class StateAnswers(Poller poller, Access access, RaftDashboardOptions options,
    IServiceProvider services)
{
    // A stream keeps the credentials that it began with. The page notices a sign-out sooner, by asking for its rights,
    // but any other reader is checked again only when it reconnects.
    static readonly TimeSpan LongestStream = TimeSpan.FromMinutes(1);

    // Ends the streams at shutdown if the web server does not signal when it is about to close connections.
    readonly CancellationToken _stopping =
        services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None;

    public async Task Now(HttpContext context)
    {
        var rights = await RightsOf(context).NoContext();
        var view = await poller.GetView(null, context.RequestAborted).NoContext();
        await Answers.Write(context, MediaTypeNames.Application.Json, Json(view, rights)).NoContext();
    }

    /// <summary>What the viewer may do now. The answer is small, so an open page asks every few seconds.</summary>
    public async Task Rights(HttpContext context) =>
        await Answers.Json(context, await RightsOf(context).NoContext()).NoContext();

    public async Task Live(HttpContext context)
    {
        var rights = await RightsOf(context).NoContext();
        var closing = context.Features.Get<IConnectionLifetimeNotificationFeature>()?.ConnectionClosedRequested;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, closing ?? _stopping);
        context.Response.ContentType = MediaTypeNames.Text.EventStream;
        // Neither compression here nor nginx may hold events back.
        context.Features.Get<IHttpResponseBodyFeature>()?.DisableBuffering();
        context.Response.Headers["X-Accel-Buffering"] = "no";
        var time = poller.Time;
        var began = time.GetTimestamp();
        try
        {
            // The browser's reconnection delay, in milliseconds.
            await context.Response.Body.WriteAsync("retry: 500\n\n"u8.ToArray(), end.Token).NoContext();
            for (View? view = null; time.GetElapsedTime(began) < LongestStream;)
            {
                var next = await poller.GetView(view, end.Token).NoContext();
                byte[] message = [.. "data: "u8, .. Json(next, rights, isDelta: next.Follows(view)), .. "\n\n"u8];
                view = next;
                await context.Response.Body.WriteAsync(message, end.Token).NoContext();
                await context.Response.Body.FlushAsync(end.Token).NoContext();
            }
        }
        catch (OperationCanceledException) when (end.IsCancellationRequested)
        {
            // The stream ends here.
        }
    }

    async Task<ViewerRights> RightsOf(HttpContext context) =>
        new(await access.WhyNotAct(context).NoContext() is null, await access.WhyNotBrowse(context).NoContext());

    byte[] Json(View view, ViewerRights rights, bool isDelta = false)
    {
        var groups = isDelta ? view.Delta : view.Full;
        using var stream = new MemoryStream(groups.Length + 256);
        using (var json = new Utf8JsonWriter(stream))
        {
            json.WriteStartObject();
            json.WriteString("at", view.At.UtcDateTime);
            json.WriteBoolean("isNews", isDelta);
            json.WriteBoolean("mayAct", rights.MayAct);
            json.WriteString("whyNoRows", rights.WhyNoRows);
            json.WritePropertyName("commands");
            JsonSerializer.Serialize(json, rights.MayAct ? options.Commands : [], JsonSerializerOptions.Web);
            json.WritePropertyName("groups");
            json.WriteRawValue(groups, skipInputValidation: true);
            json.WriteEndObject();
        }

        return stream.ToArray();
    }

    sealed record ViewerRights(bool MayAct, string? WhyNoRows);
}

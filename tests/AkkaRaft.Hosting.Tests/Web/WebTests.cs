using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Runtime.CompilerServices;
using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Hosting.Stopping;
using AkkaRaft.Hosting.Tests.Groups;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Hosting.Tests.Web;

public sealed class WebTests : HostedTest
{
    readonly HttpClient _http = new();
    readonly string _address = $"127.0.0.1:{FreePort.Next()}";

    string Url => $"http://{_address}";

    [Fact, Slow]
    public async Task Without_a_leader_a_request_may_be_retried()
    {
        var alone = App.Alone();
        await using var app = await WebNode.Start(Url, options =>
        {
            alone(options);
            options.Members = [.. options.Members!, $"2=127.0.0.1:{FreePort.Next()}"];   // it never starts
        });

        var answer = await _http.GetAsync(Url);

        answer.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        answer.Headers.RetryAfter!.Delta.ShouldBe(TimeSpan.FromSeconds(1));
        answer.Content.Headers.ContentType!.MediaType.ShouldBe("application/problem+json");
        (await answer.Content.ReadFromJsonAsync<ProblemDetails>())!.Detail!.ShouldContain("Nothing was changed.");
        await Eventually.Holds("the node is ready", async () =>
            (await _http.GetAsync($"{Url}/ready")).StatusCode == HttpStatusCode.OK);
        await app.StopAsync();
    }

    [Fact]
    public async Task A_draining_host_responds_and_closes_its_connections()
    {
        var time = new FakeTimeProvider();
        await using var app = await WebNode.Start(Url, App.Alone(), time);
        await Eventually.Holds("it answers", () => _http.GetAsync(Url),
            answer => answer is { IsSuccessStatusCode: true, Headers.ConnectionClose: not true });

        var stops = app.StopAsync();

        (await _http.GetAsync($"{Url}/ready")).StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        var during = await _http.PostAsync($"{Url}/1", null);
        during.StatusCode.ShouldBe(HttpStatusCode.OK);
        during.Headers.ConnectionClose.ShouldBe(true);
        stops.IsCompleted.ShouldBeFalse();
        time.Advance(WebNode.DrainTime);
        await stops;
        await Should.ThrowAsync<HttpRequestException>(() => _http.GetAsync(Url));
    }

    // The host would wait for them for 30 s.
    static readonly TimeSpan Soon = TimeSpan.FromSeconds(20);

    [Fact]
    public async Task An_event_stream_ends_before_the_web_server_waits_for_it()
    {
        await using var app = await WebNode.Start(Url, App.Alone(),
            more: app => app.MapGet("/events",
                (CancellationToken end) => TypedResults.ServerSentEvents(Events(end))));
        using var events = await _http.GetAsync($"{Url}/events", HttpCompletionOption.ResponseHeadersRead);

        await app.StopAsync().WaitAsync(Soon);

        (await events.Content.ReadAsStringAsync()).ShouldBe("data: first\n\n");
    }

    [Fact, Slow]
    public async Task A_request_that_reads_a_feed_ends_too_although_it_passes_no_token()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls(Url);
        builder.Services.AddRoutingCore().AddRaft().AddAkka("news", akka => akka.WithRaft<News>()).UseInMemoryRaft();
        await using var app = builder.Build();
        app.UseRaft();
        app.MapHealthChecks("/health");
        var began = new TaskCompletionSource();
        app.MapGet("/", async (IRaft<News> news) =>
        {
            await news.Propose("first", Soon);
            await foreach (var _ in news.Changes<string>("news")) began.SetResult();
        });
        await app.StartAsync();
        var answer = _http.GetAsync(Url);
        await began.Task.WaitAsync(Soon);

        await app.StopAsync().WaitAsync(Soon);

        (await answer).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    public sealed class News : TableStateMachine
    {
        public News() => Command<string>(ChangeFeed<string>("news").Publish);
    }

    [Theory]
    [InlineData("GET", HttpStatusCode.OK)]                // a browser comes back
    [InlineData("POST", HttpStatusCode.GatewayTimeout)]   // something may have been changed
    public async Task An_event_stream_without_an_event_so_far_ends_too(string method, HttpStatusCode status)
    {
        var began = new TaskCompletionSource();
        await using var app = await WebNode.Start(Url, App.Alone(), more: app =>
            app.MapMethods("/events", [method], (HttpContext context) =>
            {
                context.Response.ContentType = "text/event-stream";
                began.SetResult();
                return Task.Delay(Timeout.Infinite, context.RequestAborted);
            }));
        using var request = new HttpRequestMessage(new HttpMethod(method), $"{Url}/events");
        var answer = _http.SendAsync(request);
        await began.Task;

        await app.StopAsync().WaitAsync(Soon);

        (await answer).StatusCode.ShouldBe(status);
    }

    [Fact]
    public async Task A_write_whose_client_would_also_take_a_stream_is_finished()
    {
        var (began, end) = (new TaskCompletionSource(), new TaskCompletionSource<string>());
        await using var app = await WebNode.Start(Url, App.Alone(), more: app =>
            app.MapPost("/slow", (CancellationToken cancelled) =>
            {
                began.SetResult();
                return end.Task.WaitAsync(cancelled);
            }));
        // The last registration is called first: whatever ends requests with the drain comes before this.
        app.Services.GetRequiredService<HostDrain>().Over.Register(() => end.SetResult("written"));
        _http.DefaultRequestHeaders.Add("Accept", "application/json, text/event-stream");
        var answer = _http.PostAsync($"{Url}/slow", null);
        await began.Task;

        await app.StopAsync().WaitAsync(Soon);

        (await (await answer).Content.ReadAsStringAsync()).ShouldBe("written");
    }

    [Fact]
    public async Task A_web_socket_ends_before_the_web_server_waits_for_it()
    {
        await using var app = await WebNode.Start(Url, App.Alone(), more: app =>
        {
            app.UseWebSockets();
            app.MapGet("/socket", Listen);
        });
        using var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"ws://{_address}/socket"), CancellationToken.None);

        await app.StopAsync().WaitAsync(Soon);
    }

    static async IAsyncEnumerable<string> Events([EnumeratorCancellation] CancellationToken end)
    {
        yield return "first";
        await Task.Delay(Timeout.Infinite, end);
    }

    static async Task Listen(HttpContext context)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        await socket.ReceiveAsync(new byte[1], context.RequestAborted);
    }

    public override Task DisposeAsync()
    {
        _http.Dispose();
        return base.DisposeAsync();
    }
}

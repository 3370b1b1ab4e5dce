using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Dashboard.Tests.Serving;

/// <summary>An application with the page at /raft, on a free port of 127.0.0.1.</summary>
internal sealed class ServedPage : IAsyncDisposable
{
    readonly WebApplication _app;

    ServedPage(WebApplication app) =>
        (_app, Browser) =
            (app, new HttpClient { BaseAddress = new UriBuilder(app.Urls.First()) { Host = "localhost" }.Uri });

    public HttpClient Browser { get; }

    public static Task<ServedPage> Start(Action<RaftDashboardOptions>? configure = null,
        Action<WebApplicationBuilder>? build = null, Action<IEndpointConventionBuilder>? more = null,
            string pattern = "/raft") =>
        Mapped(build, app =>
        {
            var endpoints = app.MapRaftDashboard(pattern, configure);
            more?.Invoke(endpoints);
        });

    public static async Task<ServedPage> Mapped(Action<WebApplicationBuilder>? build, Action<WebApplication> map,
        string environment = "Development")
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions { EnvironmentName = environment });
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore();
        builder.Logging.ClearProviders();
        build?.Invoke(builder);
        var app = builder.Build();
        map(app);
        await app.StartAsync();
        return new ServedPage(app);
    }

    /// <summary>As a signal does.</summary>
    public Task Stop()
    {
        _app.Lifetime.StopApplication();
        return _app.StopAsync();
    }

    public async Task<JsonNode> Data() => JsonNode.Parse(await Browser.GetStringAsync("/raft/data"))!;

    /// <summary>Sends a request with these headers; "Host" too.</summary>
    public Task<HttpResponseMessage> Get(string path, params (string Name, string Value)[] headers)
    {
        var request = new HttpRequestMessage(HttpMethod.Get, path);
        foreach (var (name, value) in headers) request.Headers.TryAddWithoutValidation(name, value);
        return Browser.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
    }

    public async Task<string> Token(params (string Name, string Value)[] headers)
    {
        using var answer = await Get("/raft/token", headers);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["token"]!.GetValue<string>();
    }

    public Task<HttpResponseMessage> Post(string path, object body, string token,
        params (string Name, string Value)[] headers)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, path)
            { Content = body as HttpContent ?? JsonContent.Create(body) };
        foreach (var (name, value) in headers.Append(("RequestVerificationToken",
            token))) request.Headers.TryAddWithoutValidation(name, value);
        return Browser.SendAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        Browser.Dispose();
        await _app.DisposeAsync();
    }
}

using System.Net;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Dashboard.Serving;
using AkkaRaft.Dashboard.Watching;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Dashboard.Tests.Serving;

/// <summary>A button whose command ends when the test says so.</summary>
internal sealed class Drain
{
    readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly TaskCompletionSource<string> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly Acts _acts;

    public Drain(RaftClient client)
    {
        var options = new RaftDashboardOptions { LocalBrowsersMayAct = true };
        options.Commands.Add(new RaftDashboardCommand("drain", "Drain", (_, ended) =>
        {
            _begun.SetResult();
            return _end.Task.WaitAsync(ended);
        }));
        var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(Log)).BuildServiceProvider();
        _acts = new Acts(new GroupClients(() => [client]), new Access(options, services), options, services, Time);
    }

    public RecordedLog Log { get; } = new();

    public FakeTimeProvider Time { get; } = new();

    public Task Begun => _begun.Task;

    public void End(string text) => _end.SetResult(text);

    /// <summary>Presses it for node 1, in a tab that is open until the token is cancelled.</summary>
    public async Task<(int Status, string? Detail)> Press(CancellationToken tab)
    {
        var asked = Request("", tab);
        await _acts.Token(asked);
        var pressed = Request(JsonSerializer.Serialize(new { command = "drain", group = OneNode.Group, node = "1" }),
            tab);
        pressed.Request.Headers["RequestVerificationToken"] = (string?)Told(asked)!["token"];

        await _acts.Run(pressed);
        return (pressed.Response.StatusCode, (string?)Told(pressed)?["detail"]);
    }

    static DefaultHttpContext Request(string json, CancellationToken tab)
    {
        var context = new DefaultHttpContext { RequestAborted = tab };
        context.Connection.RemoteIpAddress = IPAddress.Loopback;
        context.Request.Host = new HostString("localhost");
        context.Request.ContentType = "application/json";
        context.Request.Body = new MemoryStream(Encoding.UTF8.GetBytes(json));
        context.Response.Body = new MemoryStream();
        return context;
    }

    static JsonNode? Told(DefaultHttpContext context) =>
        ((MemoryStream)context.Response.Body).ToArray() is { Length: > 0 } json ? JsonNode.Parse(json) : null;
}

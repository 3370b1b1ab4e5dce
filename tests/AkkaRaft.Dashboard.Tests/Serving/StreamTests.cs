using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Dashboard.Tests.Serving;

public sealed class StreamTests
{
    [Fact]
    public async Task The_stream_sends_the_state_repeatedly_and_ends_with_its_host()
    {
        await using var page = await ServedPage.Start();
        using var answer = await page.Get("/raft/live");
        answer.Content.Headers.ContentType!.MediaType.ShouldBe("text/event-stream");
        using var stream = new StreamReader(await answer.Content.ReadAsStreamAsync());

        var first = await Next(stream);
        var second = await Next(stream);
        first!["groups"].ShouldNotBeNull();
        DateTime.Parse(second!["at"]!.GetValue<string>(), CultureInfo.InvariantCulture)
            .ShouldBeGreaterThan(DateTime.Parse(first["at"]!.GetValue<string>(), CultureInfo.InvariantCulture));

        var stopped = page.Stop();
        await ReadToEnd(stream);
        await stopped;
    }

    /// <summary>In a rolling restart a host still answers for a while, until the load balancer stops routing to
    /// it.</summary>
    [Fact, Slow]
    public async Task The_stream_outlasts_the_drain_of_its_host()
    {
        var drain = new SlowStop();
        await using var page = await ServedPage.Start(build: builder =>
            builder.Services.AddSingleton<IHostedService>(drain));
        using var answer = await page.Get("/raft/live");
        using var stream = new StreamReader(await answer.Content.ReadAsStreamAsync());

        var stopped = page.Stop();
        await drain.Begun;
        for (var i = 0; i < 4; i++) (await Next(stream)).ShouldNotBeNull();   // at most two were in flight

        drain.End();
        await ReadToEnd(stream);
        await stopped;
    }

    static async Task ReadToEnd(StreamReader stream)
    {
        while (await Next(stream) is not null)
        {
            // What was in flight.
        }
    }

    static async Task<JsonNode?> Next(StreamReader stream)
    {
        while (await stream.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("data: ", StringComparison.Ordinal)) return JsonNode.Parse(line["data: ".Length..]);
        }

        return null;
    }

    sealed class SlowStop : IHostedLifecycleService
    {
        readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
        readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task Begun => _begun.Task;

        public void End() => _end.SetResult();

        public Task StoppingAsync(CancellationToken cancellationToken)
        {
            _begun.SetResult();
            return _end.Task;
        }

        public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}

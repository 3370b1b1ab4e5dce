using AkkaRaft.Azure;
using AkkaRaft.Backups;
using Azure.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Backups;

/// <summary>A call to Azure may take any time while data moves, and fails when none does.</summary>
public sealed class AzureSilenceTests
{
    const string Silence = "Azure Blob Storage cannot be reached: it has neither sent nor accepted any data for 60 s";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    readonly FakeTimeProvider _time = new();
    readonly TaskCompletionSource<CancellationToken> _stalled = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Theory, InlineData(PartedUpload.PartBytes), InlineData(PartedUpload.PartBytes + 1)]
    public async Task An_upload_that_keeps_moving_outlasts_the_limit(int bytes)
    {
        await using var azure = await MockAzure.Serve(async context =>
        {
            // A whole part does not fit into the sockets' buffers, so the client sends some of it between the pauses.
            var isPart = context.Request.ContentLength == PartedUpload.PartBytes;
            var pause = isPart ? StoreSilence.Limit * 0.9 : TimeSpan.Zero;
            _time.Advance(pause);
            await context.Request.Body.CopyToAsync(Stream.Null);
            _time.Advance(pause);
        });
        var start = _time.GetUtcNow();

        await Write(azure.Open(_time), bytes).WaitAsync(Patience);

        (_time.GetUtcNow() - start).ShouldBeGreaterThan(StoreSilence.Limit);
        // The SDK's own limit counts real time, from the start of the request.
        new AzureAccess().CreateOptions().Retry.NetworkTimeout.ShouldBe(Timeout.InfiniteTimeSpan);
    }

    [Theory, InlineData("write"), InlineData("read"), InlineData("list"), InlineData("delete")]
    public async Task A_silent_server_fails_the_call_at_the_limit(string call)
    {
        await using var azure = await MockAzure.Serve(Stall);

        var calling = Call(azure.Open(_time), call);
        await _stalled.Task.WaitAsync(Patience);
        _time.Advance(StoreSilence.Limit);

        await ShouldFailAndClose(calling);
    }

    [Theory, InlineData("list", 200), InlineData("read", 403), InlineData("write", 500)]
    public async Task An_answer_that_stalls_fails_the_call_and_is_closed(string call, int status)
    {
        await using var azure = await MockAzure.Serve(async context =>
        {
            context.Response.StatusCode = status;
            // More than the sockets' buffers hold, so that the client is reading the answer when that stalls.
            await context.Response.WriteAsync("<Result>" + new string(' ', PartedUpload.PartBytes));
            await Stall(context);
        });

        var calling = Call(azure.Open(_time), call);
        await _stalled.Task.WaitAsync(Patience);
        // The bytes that are still on their way restart the limit.
        await Eventually.Holds("the call has ended", () =>
        {
            _time.Advance(StoreSilence.Limit / 10);
            return calling.IsCompleted;
        });

        await ShouldFailAndClose(calling);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_download_that_stops_fails_at_the_limit(bool stopsWhenResumed)
    {
        var hasRead = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var azure = await MockAzure.Serve(async context =>
        {
            if (!hasRead.Task.IsCompleted)
            {
                context.Response.ContentLength = 2;
                await context.Response.WriteAsync("a");
                await hasRead.Task;
                // The answer breaks off, and the SDK asks for the rest.
                if (stopsWhenResumed) return;
            }

            await Stall(context);
        });
        await using var file = await azure.Open(_time).Read("file", default);
        await file.ReadExactlyAsync(new byte[1]);

        var rest = file.ReadAsync(new byte[1]).AsTask();
        hasRead.SetResult();
        await _stalled.Task.WaitAsync(Patience);
        _time.Advance(StoreSilence.Limit);

        await ShouldFailAndClose(rest);
    }

    [Fact]
    public async Task An_identity_that_never_gets_its_token_fails_the_call_at_the_limit()
    {
        var identity = DelegatedTokenCredential.Create((_, _) => throw new NotSupportedException(), async (_, stop) =>
        {
            _stalled.SetResult(stop);
            return await new TaskCompletionSource<AccessToken>().Task.WaitAsync(stop);
        });
        var store = new AzureBackupStore("azure://backups?endpoint=https://127.0.0.1:1/account",
            new AzureAccess { Identity = () => identity, Time = _time });

        var calling = Call(store, "list");
        await _stalled.Task.WaitAsync(Patience);
        _time.Advance(StoreSilence.Limit);

        await ShouldFailAndClose(calling);
    }

    [Fact]
    public async Task The_callers_cancellation_is_no_failure_of_the_server()
    {
        using var caller = new CancellationTokenSource();
        await using var azure = await MockAzure.Serve(Stall);

        var calling = azure.Open(_time).Delete("file", caller.Token);
        await _stalled.Task.WaitAsync(Patience);
        await caller.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => calling.WaitAsync(Patience));
    }

    static Task Call(IBackupStore store, string call) => call switch
    {
        "write" => Write(store, 0),
        "read" => store.Read("file", default),
        "list" => store.List("", "", default).ToListAsync().AsTask(),
        _ => store.Delete("file", default),
    };

    static Task Write(IBackupStore store, int bytes) =>
        store.Write("file", file => file.WriteAsync(new byte[bytes]).AsTask(), default);

    Task Stall(HttpContext context)
    {
        _stalled.TrySetResult(context.RequestAborted);
        return Task.Delay(Timeout.Infinite, context.RequestAborted);
    }

    async Task ShouldFailAndClose(Task call)
    {
        var failure = await Should.ThrowAsync<IOException>(call.WaitAsync(Patience));
        failure.Message.ShouldStartWith(Silence);
        $"{failure}".ShouldNotContain(MockAzure.Signature);
        var closed = await _stalled.Task;
        await Eventually.Holds("the request has ended", () => closed.IsCancellationRequested);
    }
}

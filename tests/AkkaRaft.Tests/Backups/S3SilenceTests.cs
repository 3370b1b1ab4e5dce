using AkkaRaft.Backups;
using AkkaRaft.S3;
using Amazon.S3;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Backups;

/// <summary>A call to S3 may take any time while data moves, and fails when none does.</summary>
public sealed class S3SilenceTests
{
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    readonly FakeTimeProvider _time = new();

    [Theory, InlineData(PartedUpload.PartBytes), InlineData(PartedUpload.PartBytes + 1)]
    public async Task An_upload_that_keeps_moving_outlasts_the_limit(int bytes)
    {
        await using var s3 = await MockS3.Serve(async context =>
        {
            // A whole part does not fit into the sockets' buffers, so the client sends some of it between the pauses.
            var isPart = context.Request.ContentLength == PartedUpload.PartBytes;
            var pause = isPart ? StoreSilence.Limit * 0.9 : TimeSpan.Zero;
            _time.Advance(pause);
            await context.Request.Body.CopyToAsync(Stream.Null);
            _time.Advance(pause);
            context.Response.Headers.ETag = "\"0-2\"";
            if (context.Request.Method == "POST")
                await context.Response.WriteAsync("<Result><UploadId>1</UploadId><ETag>\"0-2\"</ETag></Result>");
        });
        var start = _time.GetUtcNow();

        await Write(s3.Open(time: _time), bytes).WaitAsync(Patience);

        (_time.GetUtcNow() - start).ShouldBeGreaterThan(StoreSilence.Limit);
        // The SDK's own limit counts real time, from the start of the request.
        using var client = S3Location.Parse(s3.LocationOf(""), MockS3.Variable).CreateClient(MockS3.Variable);
        client.Config.Timeout.ShouldNotBeNull().ShouldBeGreaterThan(TimeSpan.FromDays(1));
    }

    [Theory, InlineData("write"), InlineData("read"), InlineData("list"), InlineData("delete")]
    public async Task A_silent_server_fails_the_call_at_the_limit(string call)
    {
        await using var s3 = await Silent(() => _time.Advance(StoreSilence.Limit));
        var store = s3.Open(time: _time);

        var failure = await Should.ThrowAsync<IOException>((call switch
        {
            "write" => Write(store, 0),
            "read" => store.Read("file", default),
            "list" => store.List("", "", default).ToListAsync().AsTask(),
            _ => store.Delete("file", default),
        }).WaitAsync(Patience));

        failure.Message.ShouldContain("neither sent nor accepted any data for 60 s");
    }

    /// <summary>The SDK parses these answers with blocking reads.</summary>
    [Theory, InlineData("list", 200), InlineData("upload", 200), InlineData("delete", 403)]
    public async Task An_answer_that_stalls_fails_the_call_and_is_closed(string call, int status)
    {
        var begun = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var s3 = await Stalling(status, begun);
        var store = s3.Open(time: _time);

        var calling = call switch
        {
            "list" => store.List("", "", default).ToListAsync().AsTask(),
            "upload" => Write(store, PartedUpload.PartBytes + 1),
            _ => store.Delete("file", default),
        };
        var closed = await begun.Task.WaitAsync(Patience);

        (await FailureOf(calling)).Message.ShouldContain("for 60 s");
        await Eventually.Holds("the connection is closed", () => closed.IsCancellationRequested);
    }

    [Fact]
    public async Task An_answer_that_stalls_also_fails_the_call_of_the_applications_own_client()
    {
        var begun = new TaskCompletionSource<CancellationToken>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var s3 = await Stalling(200, begun);
        using var client = new AmazonS3Client("test", "test",
            new AmazonS3Config { ServiceURL = s3.Endpoint, ForcePathStyle = true });

        var calling = new S3Listing(client, "bucket", "shop/", new S3Calls(_time))
            .Names("", "", default).ToListAsync().AsTask();
        await begun.Task.WaitAsync(Patience);

        (await FailureOf(calling)).Message.ShouldContain("for 60 s");
    }

    /// <summary>S3 sends spaces while it assembles the parts of an upload.</summary>
    [Fact]
    public async Task An_answer_that_keeps_moving_outlasts_the_limit()
    {
        var time = new RestartsOfTimers(_time);
        await using var s3 = await MockS3.Serve(async context =>
        {
            for (var space = 0; space < 3; space++)
            {
                var before = time.Count;
                await context.Response.WriteAsync(" ");
                await Eventually.Holds("the client has read it", () => time.Count > before);
                _time.Advance(StoreSilence.Limit * 0.4);
            }

            await context.Response.WriteAsync(MockS3.Listing(["shop/file"]));
        });

        var names = await s3.Open(time: time).List("", "", default).ToListAsync().AsTask().WaitAsync(Patience);

        names.ShouldBe(["file"]);
    }

    [Fact]
    public async Task A_download_that_stops_fails_at_the_limit()
    {
        await using var s3 = await MockS3.Serve(async context =>
        {
            context.Response.ContentLength = 2;
            await context.Response.WriteAsync("a");
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        });
        await using var file = await s3.Open(time: _time).Read("file", default);
        await file.ReadExactlyAsync(new byte[1]);

        var rest = file.ReadAsync(new byte[1]).AsTask();
        _time.Advance(StoreSilence.Limit);

        (await Should.ThrowAsync<IOException>(rest.WaitAsync(Patience))).Message.ShouldContain("for 60 s");
    }

    [Fact]
    public async Task The_callers_cancellation_is_no_failure_of_the_server()
    {
        using var caller = new CancellationTokenSource();
        await using var s3 = await Silent(caller.Cancel);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => s3.Open(time: _time).Delete("file", caller.Token).WaitAsync(Patience));
    }

    static Task<MockS3> Silent(Action onRequest) => MockS3.Serve(async context =>
    {
        await context.Request.Body.CopyToAsync(Stream.Null);
        onRequest();
        await Task.Delay(Timeout.Infinite, context.RequestAborted);
    });

    static Task<MockS3> Stalling(int status, TaskCompletionSource<CancellationToken> begun) =>
        MockS3.Serve(async context =>
        {
            context.Response.StatusCode = status;
            // More than the sockets' buffers hold, so that the client is reading the answer when that stalls.
            await context.Response.WriteAsync("<Result>" + new string(' ', PartedUpload.PartBytes));
            begun.TrySetResult(context.RequestAborted);
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        });

    // The bytes that are still on their way restart the limit.
    async Task<IOException> FailureOf(Task call)
    {
        await Eventually.Holds("the call has ended", () =>
        {
            _time.Advance(StoreSilence.Limit / 10);
            return call.IsCompleted;
        });
        return await Should.ThrowAsync<IOException>(call);
    }

    static Task Write(S3BackupStore store, int bytes) =>
        store.Write("file", file => file.WriteAsync(new byte[bytes]).AsTask(), default);

    sealed class RestartsOfTimers(TimeProvider inner) : TimeProvider
    {
        int _count;

        public int Count => Volatile.Read(ref _count);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            new Counted(this, inner.CreateTimer(callback, state, dueTime, period));

        sealed class Counted(RestartsOfTimers owner, ITimer timer) : ITimer
        {
            public bool Change(TimeSpan dueTime, TimeSpan period)
            {
                var isChanged = timer.Change(dueTime, period);
                Interlocked.Increment(ref owner._count);
                return isChanged;
            }

            public void Dispose() => timer.Dispose();

            public ValueTask DisposeAsync() => timer.DisposeAsync();
        }
    }
}

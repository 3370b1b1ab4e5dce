using System.Collections.Concurrent;
using System.Diagnostics;
using AkkaRaft.Tests.Groups;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace AkkaRaft.Tests.Metrics;

/// <summary>docs/monitoring.md: the spans, as OpenTelemetry gets them of a real group.</summary>
[Collection(Collector.Alone)]
[Trait("Category", "Integration"), Slow]
public sealed class TraceTests : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    // What the application does itself. Other tests' clients have no such parent, and are not recorded.
    static readonly ActivitySource Application = new("TraceTests");

    readonly ConcurrentQueue<Activity> _ended = [];
    readonly TracerProvider _provider;

    public TraceTests() => _provider = Sdk.CreateTracerProviderBuilder().AddSource("AkkaRaft", Application.Name)
        .SetSampler(new ParentBasedSampler(new AlwaysOffSampler())).AddProcessor(new Ended(_ended)).Build();

    public void Dispose() => _provider.Dispose();

    [Fact]
    public async Task A_write_is_followed_from_the_client_through_the_leader_and_leaves_the_callers_span_alone()
    {
        await using var nodes = await Started();
        var leader = (await nodes.Groups[1].Client.FindLeader(Patience)).Node;
        var other = nodes.Groups.First(node => $"{node.Key}" != leader.Value).Value;

        var request = Request();
        await other.Propose<long>(new Increase(1), Patience);
        Activity.Current.ShouldBe(request);
        await other.Query<long>(new HowMany(), timeout: Patience);
        request.Stop();

        var spans = await SpansOf(request, 7);
        var command = spans["akkaraft.command"];
        var led = spans["akkaraft.leader"];
        spans["akkaraft.query"].ParentSpanId.ShouldBe(request.SpanId);
        command.ParentSpanId.ShouldBe(request.SpanId);
        command.GetTagItem("akkaraft.type").ShouldBe(nameof(Increase));
        led.ParentSpanId.ShouldBe(command.SpanId);
        led.GetTagItem("akkaraft.node").ShouldBe(leader.Value);
        led.GetTagItem("akkaraft.outcome").ShouldBe("ok");
        foreach (var part in new[] { "journal", "commit", "apply" }.Select(name => spans[$"akkaraft.{name}"]))
            part.ParentSpanId.ShouldBe(led.SpanId, part.OperationName);
        spans["akkaraft.apply"].StartTimeUtc.ShouldBe(
            spans["akkaraft.commit"].StartTimeUtc + spans["akkaraft.commit"].Duration);
    }

    [Fact]
    public async Task A_command_that_is_refused_says_so_at_the_client_and_at_the_leader()
    {
        await using var nodes = await Started();

        var request = Request();
        await Should.ThrowAsync<CommandRejectedException>(nodes.Groups[1].Propose<long>(new HowMany(), Patience));
        await nodes.Groups[1].Client.DisposeAsync();
        await Should.ThrowAsync<ClientClosedException>(nodes.Groups[1].Propose<long>(new Increase(1), Patience));
        request.Stop();

        var commands = (await Eventually.Holds("both commands", () => Task.FromResult(Of(request, "akkaraft.command")),
            spans => spans.Count == 2))!;
        commands.ShouldAllBe(span => span.Status == ActivityStatusCode.Error
            && (string?)span.GetTagItem("akkaraft.outcome") == "not_applied");
    }

    [Theory, InlineData(1, "refused"), InlineData(2, "refused"), InlineData(3, "not_applied")]
    public async Task A_refusal_or_a_duplicate_key_is_no_error_and_a_bug_is(int seat, string outcome)
    {
        using var collector = new Collector("refusals");
        await using var nodes = new LocalCluster(1, "refusals");
        var group = nodes.Start<Seats>(1);
        await group.WhenReady.WaitAsync(Patience);
        await group.Propose(new Reserve(1), Patience);

        var request = Request();
        await Should.ThrowAsync<CommandFailedException>(group.Propose(new Reserve(seat), Patience));
        request.Stop();

        foreach (var name in new[] { "akkaraft.command", "akkaraft.leader" })
        {
            var span = (await Eventually.Holds(name, () => Task.FromResult(Of(request, name)),
                spans => spans.Count == 1))![0];
            (span.Status == ActivityStatusCode.Error).ShouldBe(outcome != "refused", name);
            Equals(span.GetTagItem("akkaraft.outcome"), "refused").ShouldBe(outcome == "refused", name);
        }

        await Eventually.Holds("the metric", () => collector.Collect("akkaraft.client.operation.duration")
            .ContainsKey($"group=default operation=command outcome={outcome}"));
    }

    public sealed record Reserve(int Seat);

    public sealed class Seats : TransactionalStateMachine
    {
        public Seats()
        {
            var taken = Table("taken", (Reserve reserve) => reserve.Seat);
            Command((Reserve reserve) =>
            {
                if (reserve.Seat == 2) throw new RequestRefusedException("The seat is blocked.");
                if (reserve.Seat == 3) throw new InvalidOperationException("A bug.");
                taken.Add(reserve);
            });
        }
    }

    static async Task<LocalCluster> Started()
    {
        var nodes = new LocalCluster(2, "traced");
        foreach (var node in new[] { 1, 2 }) nodes.Start(node);
        foreach (var node in nodes.Groups.Values) await node.WhenReady.WaitAsync(Patience);
        await nodes.Groups[1].Propose<long>(new Increase(1), Patience);
        return nodes;
    }

    static Activity Request() => Application.StartActivity("request", ActivityKind.Server, new ActivityContext(
        ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.Recorded, isRemote: true))!;

    List<Activity> Of(Activity request, string name) =>
        [.. _ended.Where(span => span.TraceId == request.TraceId && span.OperationName == name)];

    async Task<Dictionary<string, Activity>> SpansOf(Activity request, int count) =>
        (await Eventually.Holds($"{count} spans", () => Task.FromResult(
                _ended.Where(span => span.TraceId == request.TraceId).ToDictionary(span => span.OperationName)),
            spans => spans.Count == count))!;

    sealed class Ended(ConcurrentQueue<Activity> spans) : BaseProcessor<Activity>
    {
        public override void OnEnd(Activity data) => spans.Enqueue(data);
    }
}

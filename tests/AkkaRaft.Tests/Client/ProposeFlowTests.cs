using System.Threading.Channels;
using Akka.Streams;
using Akka.Streams.Dsl;
using Akka.Streams.Supervision;
using AkkaRaft.Client;
using Directive = Akka.Streams.Supervision.Directive;

namespace AkkaRaft.Tests.Client;

/// <summary>How a flow of commands orders outcomes and reports failures. Tasks stand in for the group.</summary>
public sealed class ProposeFlowTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    readonly ActorSystem _system = ActorSystem.Create("flows", "akka.loglevel = OFF");
    readonly RequestRefusedException _refusal = new("Sold out.");
    readonly Channel<TaskCompletionSource<int>> _calls = Channel.CreateUnbounded<TaskCompletionSource<int>>();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _system.Terminate();

    [Fact]
    public async Task A_failure_that_is_known_at_once_reaches_the_decider_and_the_consumer_as_itself()
    {
        Exception? decided = null;
        var flow = ProposeFlows.OfCommands<int>(() => Task.FromException<RaftClient>(_refusal), parallelism: 1)
            .WithAttributes(ActorAttributes.CreateSupervisionStrategy(failure =>
            {
                decided = failure;
                return Directive.Stop;
            }));

        var recovered = await Source.Single(1).Via(flow).Select(_ => (Exception?)null)
            .Recover(failure => failure).RunWith(Sink.First<Exception?>(), _system).WaitAsync(Patience);

        recovered.ShouldBeSameAs(_refusal);
        decided.ShouldBeSameAs(_refusal);
    }

    [Fact]
    public async Task Outcomes_keep_the_order_of_the_calls_and_a_failure_ends_them()
    {
        var stream = Calls(count: 3, parallelism: 3).Recover(failure => failure == _refusal ? -1 : 0)
            .RunWith(Sink.Seq<int>(), _system);
        var (first, second, third) = (await NextCall(), await NextCall(), await NextCall());

        third.SetResult(3);
        second.SetException(_refusal);
        first.SetResult(1);

        (await stream.WaitAsync(Patience)).ShouldBe([1, -1]);
    }

    [Fact]
    public async Task No_call_begins_beyond_the_parallelism_after_a_failure()
    {
        var stream = Calls(count: 10, parallelism: 2).RunWith(Sink.Ignore<int>(), _system);
        var first = await NextCall();
        await NextCall();

        first.SetException(_refusal);

        await Should.ThrowAsync<RequestRefusedException>(stream.WaitAsync(Patience));
        _calls.Reader.Count.ShouldBe(0);
    }

    [Fact]
    public async Task A_stream_that_resumes_skips_only_the_failed_call()
    {
        var stream = Calls(count: 3, parallelism: 1)
            .WithAttributes(ActorAttributes.CreateSupervisionStrategy(Deciders.ResumingDecider))
            .RunWith(Sink.Seq<int>(), _system);

        (await NextCall()).SetResult(1);
        (await NextCall()).SetException(_refusal);
        (await NextCall()).SetResult(3);

        (await stream.WaitAsync(Patience)).ShouldBe([1, 3]);
    }

    Source<int, Akka.NotUsed> Calls(int count, int parallelism) => Source.From(Enumerable.Range(1, count))
        .Via(new OrderedCalls<int, int>(parallelism, _ =>
        {
            var call = new TaskCompletionSource<int>();
            _calls.Writer.TryWrite(call);
            return call.Task;
        }));

    Task<TaskCompletionSource<int>> NextCall() => _calls.Reader.ReadAsync().AsTask().WaitAsync(Patience);
}

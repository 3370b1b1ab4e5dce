using Akka.Actor.Setup;
using Akka.TestKit.Xunit2;
using AkkaRaft.Client;
using AkkaRaft.Tests.StateMachine;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Client;

/// <summary>Nodes are probes; time passes only by <see cref="Pass"/>.</summary>
public abstract class ClientTestKit : TestKit
{
    protected const string System = "nodes";
    protected static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(100);
    protected static readonly TimeSpan Silence = TimeSpan.FromMilliseconds(300);
    protected static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    readonly Dictionary<string, TestProbe> _nodes = [];
    readonly WatchedTime _time;
    readonly TestProbe _barrier;
    IActorRef _client = ActorRefs.Nobody;

    internal readonly InMemoryCodec Codec = new();

    protected ClientTestKit(ITestOutputHelper output) : this(new WatchedTime(), output)
    {
    }

    ClientTestKit(WatchedTime time, ITestOutputHelper output)
        : base(ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(
                ((Akka.Configuration.Config)"akka.loglevel = WARNING\nakka.test.single-expect-default = 20s")
                    .WithFallback(Akka.TestKit.Configs.TestConfigs.TestSchedulerConfig)
                        .WithFallback(RaftSettings.ReferenceConfig).WithFallback(DefaultConfig)),
            RaftSetup.Create().WithTimeProvider(time)), output: output)
    {
        _time = time;
        _barrier = CreateTestProbe("barrier");
        foreach (var n in (int[])[1, 2, 3, 4]) _nodes[AddressOf(n)] = CreateTestProbe($"node-{n}");
    }

    /// <summary>
    /// A dispatcher ends its threads by a timer, which it may renew once. Each test would leave 16 threads behind, and
    /// thousands of them slow down every garbage collection.
    /// </summary>
    protected override void AfterAll()
    {
        base.AfterAll();
        Shutdown();
        for (var timer = 1; timer <= 2; timer++) ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromSeconds(1));
    }

    public sealed record Add(long Amount);

    public sealed record Get;

    protected static string AddressOf(int n) => $"10.0.0.{n}:4051";

    protected static NodeId Id(int n) => new($"{n}");

    /// <summary>Without sessions, which have their own tests.</summary>
    protected static RaftClientSettings Settings => RaftClientSettings.Default
        .WithSessions(false)
        .WithClusterId(new ClusterId("shop"))
        .WithGroupId(new GroupId("orders"))
        .WithSystemName(System)
        .WithContactPoints(new RaftMember(Id(1), AddressOf(1)), new RaftMember(Id(2), AddressOf(2)),
            new RaftMember(Id(3), AddressOf(3)));

    protected TestProbe Node(int n) => _nodes[AddressOf(n)];

    protected RaftClient NewClient(RaftClientSettings? settings = null)
    {
        (settings ??= Settings).Validate();
        var client = new RaftClient(Codec,
            new RequestChannel(Sys, settings, isShared: false, address => _nodes[address.ToString()].Ref));
        Sys.ActorSelection("/user/raft-client-1").Tell(new Identify("client"), _barrier.Ref);
        _client = _barrier.ExpectMsg<ActorIdentity>().Subject;
        return client;
    }

    protected RaftClient NewClientOf(int leader, long term, RaftClientSettings? settings = null)
    {
        var client = NewClient(settings);
        var found = client.FindLeader();
        ExpectLeaderRequest(1);
        Hint(1, leader, term);
        if (leader != 1)
        {
            Pass(Poll);
            ExpectLeaderRequest(leader);
            Hint(leader, leader, term);
        }

        ResultOf(found).Node.ShouldBe(Id(leader));
        Pass(Poll);    // the search's pace does not hold back what the test begins with
        foreach (var probe in _nodes.Values)
        {
            while (probe.HasMessages) probe.ExpectMsg<WhoLeadsRequest>();
        }

        return client;
    }

    protected void Settle()
    {
        // The client sends itself at most one message to flush a batch for each message that it gets.
        for (var i = 0; i < 4; i++)
        {
            _client.Tell(new Identify(i), _barrier.Ref);
            _barrier.ExpectMsg<ActorIdentity>();
        }
    }

    protected void Pass(TimeSpan time)
    {
        Settle();
        _time.Advance(time);
        ((TestScheduler)Sys.Scheduler).Advance(time);
        Settle();
    }

    protected void ExpectNothingSent(params int[] nodes)
    {
        Settle();
        foreach (var n in nodes) Node(n).HasMessages.ShouldBeFalse($"something was sent to node {n}");
    }

    /// <summary>An idle client must not send itself messages.</summary>
    protected void ExpectIdle()
    {
        Settle();
        var before = _time.Readings;
        Settle();
        _time.Readings.ShouldBe(before);
    }

    internal WhoLeadsRequest ExpectLeaderRequest(int node)
    {
        var request = Node(node).ExpectMsg<WhoLeadsRequest>();
        request.ShouldBe(new WhoLeadsRequest(new ClusterId("shop"), new GroupId("orders")));
        return request;
    }

    internal ProposeBatch ExpectProposals(int node) => Node(node).ExpectMsg<ProposeBatch>();

    internal QueryBatch ExpectQueries(int node) => Node(node).ExpectMsg<QueryBatch>();

    internal LeaderHint HintOf(int? leader, long term) =>
        new(new Term(term), leader is { } n ? Id(n) : null, leader is { } m ? AddressOf(m) : null);

    protected void Hint(int from, int? leader, long term) =>
        _client.Tell(new LeaderReply(Id(from), HintOf(leader, term)), Node(from).Ref);

    internal void Reply(int from, int? leader, long term, params ClientReply[] replies) =>
        _client.Tell(new ClientReplyBatch(Id(from), HintOf(leader, term), replies), Node(from).Ref);

    private protected void Tell(object message, int from) => _client.Tell(message, Node(from).Ref);

    internal ClientReply Ok(ClientRequest request, long index, object? value) =>
        new(request.RequestId, ClientOutcome.Ok, new LogIndex(index), value is null ? null : Codec.Encode(value), null);

    internal static ClientReply Ended(ClientRequest request, ClientOutcome outcome, string? error = null,
        long index = 0) =>
        new(request.RequestId, outcome, new LogIndex(index), null, error);

    /// <summary>A limit in real time; the client's own timeouts are virtual.</summary>
    protected static void WaitFor(Task task) =>
        ((IAsyncResult)task).AsyncWaitHandle.WaitOne(TimeSpan.FromSeconds(10))
            .ShouldBeTrue("the operation has not ended");

    protected static T ResultOf<T>(Task<T> task)
    {
        WaitFor(task);
        return task.GetAwaiter().GetResult();
    }

    protected static TError FailureOf<TError>(Task task) where TError : Exception
    {
        WaitFor(task);
        return Should.Throw<TError>(() => task.GetAwaiter().GetResult());
    }

    protected static Address RemoteAddress(int n, string system = System) =>
        new("akka.tcp", system, $"10.0.0.{n}", 4051);

    protected void Publish(object lifecycleEvent) => Sys.EventStream.Publish(lifecycleEvent);

    /// <summary>Counts the client's reads of the clock: one for each message.</summary>
    sealed class WatchedTime : FakeTimeProvider
    {
        int _readings;

        public int Readings => Volatile.Read(ref _readings);

        public override long GetTimestamp()
        {
            Interlocked.Increment(ref _readings);
            return base.GetTimestamp();
        }
    }
}

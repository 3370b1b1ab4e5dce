using System.Collections.Immutable;
using System.Text;
using AkkaRaft.Events;
using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Tests.Repository.Manual;

public sealed record Add(long Amount) : IRaftCommand<long>;

public sealed record Get : IRaftQuery<long>;

public sealed class Total : TransactionalStateMachine
{
    public Total()
    {
        var total = Cell("total", 0L);
        Command((Add add) => total.Value += add.Amount);
    }
}

/// <summary>Sums up numbers, which it keeps as lines.</summary>
public sealed class LargeMap : RaftStateMachine
{
    ImmutableList<string> _map = [];

    public LargeMap()
    {
        Command((Add add) =>
        {
            _map = _map.Add($"{add.Amount}");
            return _map.Sum(long.Parse);
        });
        Query((Get _) => _map.Sum(long.Parse));
        Snapshot(
            take: () => WriteLines(_map),
            restore: async pieces => _map = await ReadLines(pieces));
    }

    static IAsyncEnumerable<ReadOnlyMemory<byte>> WriteLines(ImmutableList<string> map) =>
        map.Select(line => (ReadOnlyMemory<byte>)Encoding.UTF8.GetBytes($"{line}\n")).ToAsyncEnumerable();

    static async Task<ImmutableList<string>> ReadLines(IAsyncEnumerable<ReadOnlyMemory<byte>> pieces)
    {
        var (lines, rest) = (ImmutableList<string>.Empty, "");
        await foreach (var piece in pieces)
        {
            var parts = (rest + Encoding.ASCII.GetString(piece.Span)).Split('\n');
            (lines, rest) = (lines.AddRange(parts[..^1]), parts[^1]);
        }

        return lines;
    }
}

/// <summary>Answers whether both ways find the same group.</summary>
public sealed class Shop : ReceiveActor
{
    public Shop() => ReceiveAsync<Get>(async _ =>
    {
        var orders = Raft.Get(Context.System).Group("orders");
        var later = await Raft.Get(Context.System).WhenStarted("orders");   // waits until it has been started
        Sender.Tell(orders == later);
    });
}

/// <summary>Runs the examples of docs/client.md, state-machines.md, membership.md and monitoring.md.</summary>
[Trait("Category", "Integration")]
public sealed class ManualExamples
{
    const string Patient = "akka.raft.client.request-timeout = 60s\n";

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Clients_and_streaming_snapshots()
    {
        await using var cluster = new LocalCluster(1, more: Patient + "akka.raft.snapshot.entries = 2");
        cluster.Configure($$"""
            akka.raft.client { cluster-id = test, system-name = tally, contact-points = ["1={{cluster.AddressOf(1)}}"] }
            """);
        var group = cluster.Start<LargeMap>(1);

        (await FromAnyProcess(group.System)).ShouldBe((3, 3));
        (await Answer(group, 4)).ShouldBe("200 7");
        (await Read(group)).ShouldBe(10);
        await Eventually.Holds("a snapshot", async () => (await group.GetStatus()).Snapshot.Bytes > 0);
        await cluster.Stop(1);

        (await cluster.Start<LargeMap>(1).Query(new Get())).ShouldBe(10);
    }

    [Fact]
    public async Task A_command_without_a_majority_is_safe_to_retry()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.client.request-timeout = 200ms");

        (await Answer(cluster.Start<LargeMap>(1), 1)).ShouldStartWith("503");
    }

    [Fact]
    public async Task A_command_with_a_key_is_applied_once()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var group = cluster.Start<Total>(1);

        foreach (var _ in new[] { "first", "again" })
        {
            var total = await group.Propose(new Add(3).WithIdempotencyKey("order-17"));
            total.ShouldBe(3);
        }
    }

    [Fact]
    public async Task Several_groups()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        cluster.Configure($$"""
            akka.raft.client { cluster-id = test, system-name = tally, contact-points = ["1={{cluster.AddressOf(1)}}"] }
            """);
        var system = cluster.NewSystem(1);

        Raft.Get(system).Start(Props.Create<LargeMap>(), RaftSettings.Create(system, "orders"));
        var settings = RaftClientSettings.Create(system).WithGroupId(new GroupId("orders"));
        await using var client = RaftClient.Create(system, settings);

        (await client.Propose(new Add(3))).ShouldBe(3);
        (await system.ActorOf(Props.Create<Shop>()).Ask<bool>(new Get(), Patience)).ShouldBeTrue();
    }

    [Fact]
    public async Task Membership_and_monitoring()
    {
        await using var cluster = new LocalCluster(5, more: Patient);
        cluster.Configure($"akka.raft.members = [\"1={cluster.AddressOf(1)}\", \"2={cluster.AddressOf(2)}\"]");
        var (group, _) = (cluster.Start(1), cluster.Start(2));
        cluster.Configure("akka.raft.join = on");
        foreach (var node in (int[])[4, 5]) cluster.Start(node);
        await group.Propose<long>(new Increase(1));
        using var inbox = Inbox.Create(group.System);
        var (client, system, actor) = (group.Client, group.System, inbox.Receiver);
        var (fourth, fifth) = (cluster.AddressOf(4), cluster.AddressOf(5));

        var status = await group.GetStatus();      // this node; client.GetStatus(node) asks another
        var diagnosis = await group.Diagnose();    // why there is no leader, or no commit
        system.EventStream.Subscribe(actor, typeof(RaftEvent));

        await client.AddMember(RaftMember.Parse($"4={fourth}"));   // as a learner, promoted when it has caught up
        await client.WaitUntilVoter(NodeId.Parse("4"));
        await client.ReplaceMember(NodeId.Parse("2"), RaftMember.Parse($"5={fifth}"));

        status.Node.Value.ShouldBe("1");
        $"{diagnosis}".ShouldContain("lead");
        (await inbox.ReceiveAsync(Patience)).ShouldBeAssignableTo<RaftEvent>();
        (await client.GetConfiguration()).Voters.Select(voter => voter.Id.Value).ShouldBe(["1", "4", "5"]);
    }

    static async Task<(long, long)> FromAnyProcess(ActorSystem system)
    {
        await using var client = RaftClient.Create(system, RaftClientSettings.Create(system));
        var total = await client.Propose(new Add(3));
        var same = await client.Query(new Get());
        return (total, same);
    }

    static async Task<string> Answer(RaftGroup group, long amount)
    {
        try
        {
            return $"200 {await group.Propose(new Add(amount))}";
        }
        catch (RaftException error) when (error is NotLeaderException or OverloadedException)
        {
            return "503 Not applied: safe to retry";
        }
        catch (OutcomeUnknownException)
        {
            return "504 May have been applied: do not retry blindly";
        }
    }

    static async Task<long> Read(RaftGroup group)
    {
        await group.Query(new Get());                                                  // linearizable
        await group.Query(new Get(), new ReadOptions { From = ReadFrom.LocalNode });   // linearizable, at this node
        await group.Query(new Get(), ReadConsistency.Lease);                           // under the leader's lease

        var written = await group.Client.ProposeDetailed(new Add(3));
        var ownWrites = new ReadOptions { Consistency = ReadConsistency.Local, MinIndex = written.Index };
        return await group.Query(new Get(), ownWrites);                                // read your writes, locally
    }
}

using System.Collections.Concurrent;
using Akka.Event;

namespace AkkaRaft.Tests.Groups;

public sealed class KeyedCommandTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Its result differs in each run, so an equal result proves that the handler ran once.</summary>
    public sealed record Pay(byte[] Document) : IRaftCommand<Guid>;

    public sealed record Payments : IRaftQuery<int>;

    public class Cashier : TransactionalStateMachine
    {
        public Cashier() : this(since: 1)
        {
        }

        protected Cashier(int since) : base(since)
        {
            var payments = Table<Guid, int>("payments");
            Command((Pay pay) =>
            {
                var id = since == 1 ? Guid.NewGuid() : Entry.NewGuid();
                payments.Add(id, pay.Document.Length);
                return id;
            });
            Query((Payments _) => payments.Count);
        }
    }

    public sealed class SwitchingCashier : Cashier
    {
        public SwitchingCashier() : base(since: 2) => Version(2);
    }

    public sealed class OldCashier : TableStateMachine
    {
        public OldCashier()
        {
            var payments = Table<Guid, int>("payments");
            Command((Pay pay) =>
            {
                var id = Entry.NewGuid();
                payments.Add(id, pay.Document.Length);
                return id;
            });
            Query((Payments _) => payments.Count);
        }
    }

    [Theory, InlineData("memory"), InlineData("disk"), Slow]
    public async Task A_key_holds_for_all_clients_through_failover_restarts_and_a_restore(string store)
    {
        var settings = $"akka.raft {{ table-store = {store}, snapshot {{ entries = 50, trailing-entries = 0 }} }}";
        await using var cluster = new LocalCluster(3, more: settings);
        var client = await cluster.StartAll<Cashier>();

        var all = await Task.WhenAll(cluster.Groups.Values.Select(group => PayAll(group.Client)));
        var first = all[0];
        all.ShouldAllBe(results => results.SequenceEqual(first));
        (await Eventually.ChecksAllReplicas(() => client.Verify(Patience))).AreAllEqual.ShouldBeTrue();
        await client.Backup(cluster.FileNamed("backup"), timeout: Patience);

        var leader = int.Parse((await client.FindLeader(Patience)).Node.Value, CultureInfo.InvariantCulture);
        await cluster.Stop(leader);
        (await PayAll(cluster.Groups.Values.First().Client)).ShouldBe(first);

        foreach (var node in cluster.Groups.Keys.ToList()) await cluster.Stop(node);
        client = await cluster.StartAll<Cashier>();
        (await PayAll(client)).ShouldBe(first);
        (await client.Query(new Payments(), timeout: Patience)).ShouldBe(first.Length);

        await using var restored = new LocalCluster(1, cluster: "restored", more: settings);
        await restored.Offline(1, async (system, own) =>
        {
            await using var node = await RaftOfflineNode.Restore(system, own, cluster.FileNamed("backup"));
            return node.Report;
        });
        (await PayAll(await restored.StartAll<Cashier>())).ShouldBe(first);
    }

    [Fact]
    public async Task A_large_command_keeps_its_key_and_another_command_under_it_is_rejected()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.max-payload-size = 1MiB");
        var client = await cluster.StartAll<Cashier>();
        var document = System.Security.Cryptography.RandomNumberGenerator.GetBytes(300_000);
        var id = await client.Propose(new Pay(document).WithIdempotencyKey("a"), Patience);

        (await client.Propose(new Pay(document).WithIdempotencyKey("a"), Patience)).ShouldBe(id);

        document[^1]++;
        var rejected = await Should.ThrowAsync<CommandRejectedException>(
            () => client.Propose(new Pay(document).WithIdempotencyKey("a"), Patience));
        rejected.KeyError.ShouldBe(IdempotencyKeyError.Reused);
    }

    [Fact]
    public async Task The_leader_warns_before_it_refuses_new_keys_and_keeps_the_old_ones()
    {
        await using var cluster = new LocalCluster(1, more: "akka.raft.idempotency.max-bytes = 2000");
        var client = await cluster.StartAll<Cashier>();
        var (system, log) = (cluster.SystemOf(1), new ConcurrentQueue<LogEvent>());
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(log))), typeof(LogEvent));
        var first = await client.Propose(new Pay([]).WithIdempotencyKey("first"), Patience);

        await Should.ThrowAsync<OverloadedException>(async () =>
        {
            for (var i = 0; i < 100; i++) await client.Propose(new Pay([]).WithIdempotencyKey($"{i}"), Patience);
        });

        (await client.Propose(new Pay([]).WithIdempotencyKey("first"), Patience)).ShouldBe(first);
        await Eventually.Holds("a warning, and then an error", () => log
            .Where(line => $"{line.Message}".Contains("idempotency.max-bytes", StringComparison.Ordinal))
            .Select(line => line.LogLevel()).SequenceEqual([LogLevel.WarningLevel, LogLevel.ErrorLevel]), Patience);
    }

    [Fact, Slow]
    public async Task A_deterministic_group_never_runs_a_command_with_a_key_and_takes_it_after_its_switch()
    {
        await using var cluster = new LocalCluster(2);
        var client = await cluster.StartAll<OldCashier>();
        var pay = new Pay([]).WithIdempotencyKey("a");
        (await Should.ThrowAsync<CommandRejectedException>(() => client.Propose(pay, Patience)))
            .KeyError.ShouldBe(IdempotencyKeyError.Unsupported);

        await cluster.Stop(1);
        client = cluster.Start<SwitchingCashier>(1).Client;
        (await client.Query(new Payments(), timeout: Patience)).ShouldBe(0);
        await Eventually.Holds("the leader knows of the new build", async () =>
            await Record.ExceptionAsync(() => client.Propose(pay, Patience)) is CommandNotAgreedException, Patience);
        (await client.Query(new Payments(), timeout: Patience)).ShouldBe(0);

        await cluster.Stop(2);
        cluster.Start<SwitchingCashier>(2);
        await Eventually.Holds("the switch",
            async () => await Record.ExceptionAsync(() => client.Propose(pay, Patience)) is null, Patience);
        await client.Propose(pay, Patience);
        (await client.Query(new Payments(), timeout: Patience)).ShouldBe(1);
    }

    static async Task<(Guid Id, LogIndex Index)[]> PayAll(RaftClient client) =>
        [.. (await Task.WhenAll(Enumerable.Range(0, 200).Select(
            key => client.ProposeDetailed(new Pay([]).WithIdempotencyKey($"{key}"), Patience))))
            .Select(result => (result.Value, result.Index))];

    sealed class Listener : ReceiveActor
    {
        public Listener(ConcurrentQueue<LogEvent> log) => Receive<LogEvent>(log.Enqueue);
    }
}

using Akka.Serialization;
using AkkaRaft.Node;

namespace AkkaRaft.Tests.Groups;

/// <summary>A withdrawal of 100 from 101 succeeds with a fee of 1, and is replayed with a fee of 2.</summary>
public sealed class ChangedReplayTests
{
    // A stop is then a crash: the node takes no snapshot.
    const string Crashes = "akka.coordinated-shutdown.run-by-actor-system-terminate = off\n";

    const int LastRow = 40;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Theory, InlineData(1, "disk"), InlineData(3, "memory")]
    public async Task A_node_stops_before_it_serves_or_stores_the_changed_state(int nodes, string store)
    {
        await using var cluster = new LocalCluster(nodes,
            more: Crashes + $"akka.raft {{ table-store = {store}, state-check-interval = 100ms }}");
        var client = await cluster.StartAll<Wallet>();
        var first = await client.ProposeDetailed(new PayOut(1000), Patience);
        var refused = await client.Changes<bool>("withdrawals").FirstAsync();
        await Pay(client);
        var last = LogIndex.Zero;
        for (var row = 0; row <= LastRow; row++) last = (await client.ProposeDetailed(new Fill(row, 1, 2000))).Index;
        await Eventually.Holds("a background check",
            async () => (await cluster.Groups[1].GetStatus()).StateCheck.CheckedAt > last);
        await cluster.Stop(1);
        // The others have a leader, so the node returns as a follower.
        if (nodes > 1) await cluster.Groups[2].Query(new Funds(), timeout: Patience);

        // Snapshots are due, and the write buffers are full, long before the replay reaches the check.
        cluster.Configure("akka.raft { apply-max-entries = 2, snapshot { entries = 4, bytes = 4000 } }");
        var (atLastRow, mayContinue) = (new TaskCompletionSource(), new TaskCompletionSource());
        var system = cluster.NewSystem(1);
        var changed = Raft.Get(system).Start(Props.Create(() => new PausingWallet(atLastRow, mayContinue.Task)),
            RaftSettings.Create(system));
        await atLastRow.Task.WaitAsync(Patience);
        var read = changed.Query(new Funds(), ReadConsistency.Local);
        var change = changed.Changes<bool>("withdrawals", refused.Position).FirstAsync().AsTask();
        await changed.GetStatus();
        mayContinue.SetResult();

        (await Refusal(changed)).ShouldContain("replaying entries 1 to ");
        // The client may have asked another node meanwhile.
        if (read.IsCompletedSuccessfully) (await read).ShouldBe(0);
        if (change.IsCompletedSuccessfully) (await change).Value.ShouldBeTrue();
        await cluster.Stop(1);
        using (var stored = RaftStoredData.Open(cluster.FileNamed("1")))
            (stored.SnapshotLast?.Index ?? LogIndex.Zero).ShouldBeLessThan(first.Index);

        (await cluster.Start<Wallet>(1).Query(new Funds(), timeout: Patience)).ShouldBe(0);
    }

    [Fact, Slow]
    public async Task A_group_that_was_killed_loses_its_majority_until_the_handler_has_a_version()
    {
        await using var cluster = await Paid(nodes: 3);
        for (var node = 1; node <= 3; node++) await cluster.Stop(node);

        var refusals = Enumerable.Range(1, 3).Select(node => Refusal(cluster.Start<DearerWallet>(node))).ToList();
        await Eventually.Holds("two refusals",
            () => Task.FromResult(refusals.Count(refusal => refusal.IsCompletedSuccessfully) >= 2), Patience);

        for (var node = 1; node <= 3; node++) await cluster.Stop(node);
        var client = await cluster.StartAll<VersionedWallet>();
        (await client.Query(new Funds(), timeout: Patience)).ShouldBe(0);
    }

    [Fact]
    public async Task A_clean_restart_with_large_tables_is_verified()
    {
        await using var cluster = new LocalCluster(1);
        var client = await cluster.StartAll<Wallet>();
        await client.Propose(new Fill(0, 25, 1024 * 1024), Patience);
        await Pay(client);
        await client.Verify(Patience);
        await cluster.Stop(1);

        await Refusal(cluster.Start<DearerWallet>(1));
    }

    [Fact]
    public async Task The_setting_accepts_the_new_state_and_is_needed_once()
    {
        await using var cluster = await Paid();
        await cluster.Stop(1);

        cluster.Configure("akka.raft.accept-changed-replay = on");
        var accepting = cluster.Start<DearerWallet>(1);
        (await accepting.Query(new Funds(), timeout: Patience)).ShouldBe(101);
        await Eventually.Holds("a snapshot", async () => (await accepting.GetStatus()).Snapshot.Last is not null);
        await cluster.Stop(1);

        cluster.Configure("akka.raft.accept-changed-replay = off");
        (await cluster.Start<DearerWallet>(1).Query(new Funds(), timeout: Patience)).ShouldBe(101);
    }

    [Fact]
    public async Task A_state_with_other_types_is_not_comparable()
    {
        await using var cluster = await Paid();
        await cluster.Stop(1);

        (await cluster.Start<LargerWallet>(1).Query(new Funds(), timeout: Patience)).ShouldBe(0);
    }

    [Fact]
    public async Task A_custom_serializer_may_write_other_bytes_for_the_same_state()
    {
        await using var cluster = new LocalCluster(1, more: Crashes + $$"""
            akka.actor.serializers.unstable = "{{typeof(UnstableSerializer).FullName}}, AkkaRaft.Tests"
            akka.actor.serialization-bindings { "{{typeof(Owner).FullName}}, AkkaRaft.Tests" = unstable }
            """);
        var client = await cluster.StartAll<OwnedWallet>();
        await Pay(client);
        await client.Verify(Patience);
        await cluster.Stop(1);

        (await cluster.Start<OwnedWallet>(1).Query(new Funds(), timeout: Patience)).ShouldBe(0);
    }

    [Fact]
    public async Task A_transactional_machine_is_exempt()
    {
        await using var cluster = new LocalCluster(1, more: Crashes);
        var client = await cluster.StartAll<TransactionalWallet>();
        await client.Propose(new PayIn(101), Patience);
        await client.Verify(Patience);
        await cluster.Stop(1);

        cluster.Configure("wallet.fee = 2");
        (await cluster.Start<TransactionalWallet>(1).Query(new Funds(), timeout: Patience)).ShouldBe(100);
    }

    [Fact]
    public async Task Without_state_checks_the_log_has_no_digest()
    {
        await using var cluster = new LocalCluster(1, more: $"{Crashes}akka.raft.state-check = off");
        var group = cluster.Start<Wallet>(1);
        await Pay(group.Client);
        await group.Client.Verify(Patience);
        await cluster.Stop(1);

        cluster.Configure("akka.raft.state-check = auto");
        (await cluster.Start<DearerWallet>(1).Query(new Funds(), timeout: Patience)).ShouldBe(101);
    }

    [Fact]
    public async Task A_new_member_verifies_the_log_that_it_receives()
    {
        await using var cluster = new LocalCluster(2, more: Crashes);
        var client = cluster.Start<Wallet>(1, settings => settings.WithMembers(settings.Members[0])).Client;
        await cluster.UsesNewestFormat(1);
        await Pay(client);
        await client.Verify(Patience);

        var joining = cluster.Start<DearerWallet>(2, settings => settings.WithMembers().WithJoin(true));
        await client.AddMember(RaftMember.Parse($"2={cluster.AddressOf(2)}"), learner: true, Patience);

        await Refusal(joining);
    }

    [Fact, Slow]
    public async Task A_diverged_replica_restarts_and_is_repaired_by_a_resync()
    {
        await using var cluster = await Paid(nodes: 3);
        var client = cluster.Groups[1].Client;
        await cluster.Stop(3);
        cluster.Configure("akka.raft.state-check = off");
        var odd = cluster.Start<DearerWallet>(3);
        await Eventually.Holds("a divergence", () => client.Verify(Patience), check => check.Divergence is not null);
        await Eventually.Holds("the alarm", async () => (await odd.GetStatus()).StateCheck.Divergence is not null);
        await cluster.Stop(3);

        cluster.Configure("akka.raft.state-check = auto");
        odd = cluster.Start<DearerWallet>(3);
        await Eventually.Holds("its replay", async () => (await odd.GetStatus()).StateCheck.Divergence is not null);
        await client.Resync(NodeId.Parse("3"), NodeId.Parse("1"), cluster.FileNamed("old.backup"), Patience);

        await Eventually.Holds("equal replicas", () => client.Verify(Patience), check => check.AreAllEqual);
    }

    /// <summary>The fee changes by configuration, which shows whether the replay was verified.</summary>
    [Theory, InlineData(1, true), InlineData(ReplayDigests.SmallState, false)]
    public async Task The_same_build_verifies_only_a_small_state(int rows, bool isVerified)
    {
        await using var cluster = await Paid(rows: rows);
        await cluster.Stop(1);

        cluster.Configure("wallet.fee = 2");
        var group = cluster.Start<Wallet>(1);

        if (isVerified) await Refusal(group);
        else (await group.Query(new Funds(), timeout: Patience)).ShouldBe(101);
    }

    [Fact]
    public async Task Another_build_verifies_a_large_state()
    {
        await using var cluster = await Paid(rows: ReplayDigests.SmallState);
        await cluster.Stop(1);

        await Refusal(cluster.Start<DearerWallet>(1));
    }

    static async Task<LocalCluster> Paid(int nodes = 1, int rows = 0)
    {
        var cluster = new LocalCluster(nodes, more: Crashes);
        var client = await cluster.StartAll<Wallet>();
        await client.Propose(new Fill(0, rows, 1), Patience);
        await Pay(client);
        var check = await Eventually.Holds("equal replicas", () => client.Verify(Patience),
            check => check.Compared.Count == nodes);
        foreach (var group in cluster.Groups.Values)
        {
            await Eventually.Holds("the check's result",
                async () => (await group.GetStatus()).StateCheck.CheckedAt >= check.Index);
        }

        return cluster;
    }

    [Fact]
    public async Task A_checksum_that_covers_a_new_field_is_not_compared_with_the_old_one()
    {
        await using var cluster = new LocalCluster(1, more: Crashes);
        var client = await cluster.StartAll<Sum>();
        await client.Propose(new PayIn(5), Patience);
        await client.Verify(Patience);
        await cluster.Stop(1);

        (await cluster.Start<SumWithPayouts>(1).Query(new Funds(), timeout: Patience)).ShouldBe(5);
    }

    static async Task Pay(RaftClient client)
    {
        await client.Propose(new PayIn(101), Patience);
        (await client.Propose(new PayOut(100), Patience)).ShouldBeTrue();
    }

    static async Task<string> Refusal(RaftGroup group)
    {
        var refusal = (await group.WhenStopped.WaitAsync(Patience)).Cause.ShouldBeOfType<RaftNodeException>();
        refusal.Reason.ShouldBe(RaftNodeFailure.RefusedToStart);
        refusal.Message.ShouldContain("changed without a new Version");
        refusal.Message.ShouldContain("akka.raft.accept-changed-replay = on");
        return refusal.Message;
    }

    public sealed record PayIn(int Amount) : IRaftCommand<int>;

    public sealed record PayOut(int Amount) : IRaftCommand<bool>;

    public sealed record Fill(int First, int Rows, int Bytes) : IRaftCommand<int>;

    public sealed record Funds : IRaftQuery<int>;

    public class Wallet : TableStateMachine
    {
        readonly int _fee = Context.System.Settings.Config.GetInt("wallet.fee", 1);
        readonly Cell<int> _funds;

        public Wallet()
        {
            _funds = Cell("funds", 0);
            var (filler, withdrawals) = (Table<int, byte[]>("filler"), ChangeFeed<bool>("withdrawals"));
            Command((PayIn pay) => _funds.Value += pay.Amount);
            Command((PayOut pay) =>
            {
                var isPaid = Take(pay.Amount + Fee());
                withdrawals.Publish(isPaid);
                return isPaid;
            });
            Command((Fill fill) =>
            {
                foreach (var row in Enumerable.Range(fill.First, fill.Rows)) filler[row] = Filler(row, fill.Bytes);
                return fill.Rows;
            });
            Query((Funds _) => _funds.Value);
        }

        protected virtual int Fee() => _fee;

        protected virtual byte[] Filler(int row, int bytes) => new byte[bytes];

        protected bool Take(int amount)
        {
            if (_funds.Value < amount) return false;
            _funds.Value -= amount;
            return true;
        }
    }

    public class Sum : RaftStateMachine
    {
        int _funds;

        public Sum()
        {
            Command((PayIn pay) => _funds += pay.Amount);
            Query((Funds _) => _funds);
            StateChecksum(() => Mix(_funds));
        }

        protected virtual long Mix(long funds) => funds;
    }

    public sealed class SumWithPayouts : Sum
    {
        int _payouts;

        public SumWithPayouts() => Command((PayOut _) => ++_payouts > 0);

        protected override long Mix(long funds) => (31 * funds) + _payouts;
    }

    public sealed class DearerWallet : Wallet
    {
        protected override int Fee() => 2;
    }

    public sealed class PausingWallet(TaskCompletionSource atLastRow, Task mayContinue) : Wallet
    {
        protected override int Fee() => 2;

        protected override byte[] Filler(int row, int bytes)
        {
            if (row == LastRow && atLastRow.TrySetResult()) mayContinue.Wait(Patience);
            return base.Filler(row, bytes);
        }
    }

    public sealed class VersionedWallet : Wallet
    {
        public VersionedWallet()
        {
            Version(2);
            Command((PayOut pay) => Take(pay.Amount + 2), since: 2);
        }
    }

    /// <summary>A digest would cover the initial value of its fee.</summary>
    public sealed class TransactionalWallet : TransactionalStateMachine
    {
        public TransactionalWallet()
        {
            var (funds, fee) = (Cell("funds", 0), Cell("fee", Context.System.Settings.Config.GetInt("wallet.fee", 1)));
            Command((PayIn pay) => funds.Value += pay.Amount - fee.Value);
            Query((Funds _) => funds.Value);
        }
    }

    public sealed record Owner;

    public sealed class OwnedWallet : Wallet
    {
        public OwnedWallet() => Cell("owner", new Owner());
    }

    /// <summary>Its bytes differ by ActorSystem, as those of a hash collection do by process.</summary>
    public sealed class UnstableSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
    {
        readonly byte[] _bytes = Guid.NewGuid().ToByteArray();

        public override int Identifier => 1060;

        public override string Manifest(object o) => "owner";

        public override byte[] ToBinary(object obj) => _bytes;

        public override object FromBinary(byte[] bytes, string manifest) => new Owner();
    }

    public sealed class LargerWallet : Wallet
    {
        public LargerWallet() => Cell("limit", 1000);
    }
}

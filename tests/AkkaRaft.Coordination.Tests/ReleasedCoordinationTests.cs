using AkkaRaft.Coordination.Machine;
using AkkaRaft.Released;

namespace AkkaRaft.Coordination.Tests;

public sealed class ReleasedCoordinationTests
{
    [Theory, InlineData("0.3", false), InlineData("0.3", true), InlineData("0.4", false), InlineData("0.4", true), Slow]
    [InlineData("0.5", false), InlineData("0.5", true), InlineData("0.6", false), InlineData("0.6", true)]
    public async Task Keys_leases_and_locks_open_intact(string release, bool isRestored)
    {
        await using var data = new ReleasedGroup(release, "coordination", isRestored);

        for (var start = 1; start <= 2; start++)
        {
            (await CoordinationContent.Read(await Start(data), withChanges: !isRestored)).ShouldBe(data.Expected);
            await data.WhenUpgraded();
        }
    }

    [Theory, InlineData("0.3"), InlineData("0.4"), InlineData("0.5"), InlineData("0.6")]
    public async Task The_end_of_a_stored_lease_deletes_its_key_or_passes_its_lock_to_the_waiter(string release)
    {
        await using var data = new ReleasedGroup(release, "coordination", isRestored: false);
        var client = await Start(data);
        await using var locks = new RaftLocks(client);
        var leases = data.Expected.Select(line => line.Split(' ')).Where(words => words[0] == "lease")
            .Select(words => long.Parse(words[1], CultureInfo.InvariantCulture)).Chunk(3).ToList();

        for (var round = 1; round <= 2; round++)
        {
            var token = (await locks.GetHolder($"held {round}"))!.FencingToken;
            foreach (var lease in leases[round - 1][..2]) await client.Propose<object>(new EndLease(lease));

            (await new KeyValueStore(client).Get($"{round}/leased")).ShouldBeNull();
            var next = (await locks.GetHolder($"held {round}")).ShouldNotBeNull();
            next.Owner.ShouldBe("bob");
            next.FencingToken.ShouldBeGreaterThan(token);
        }
    }

    [Theory, InlineData("0.3"), InlineData("0.4"), InlineData("0.5"), InlineData("0.6"), Slow]
    public async Task The_data_reaches_an_empty_node(string release)
    {
        await using var data = new ReleasedGroup(release, "coordination", isRestored: false);
        var first = await data.Start(Raft.RemotingConfig());
        var client = StartIn(first).Client;

        await NewLeader.Serves(first, StartIn,
            async () => (await CoordinationContent.Read(client, withChanges: true)).ShouldBe(data.Expected));
    }

    [Fact]
    public void Every_released_setting_is_still_known() =>
        Release.SettingsMissingFrom(RaftLease.DefaultConfig(), RaftLease.ConfigPath).ShouldBeEmpty();

    static async Task<RaftClient> Start(ReleasedGroup data) => StartIn(await data.Start(Raft.RemotingConfig())).Client;

    static RaftGroup StartIn(ActorSystem system) =>
        Raft.Get(system).Start(Props.Create<CoordinationMachine>(), RaftSettings.Create(system));
}

namespace AkkaRaft.Tests.Groups;

[Slow]
public sealed class GroupAddressesTests : IAsyncLifetime
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    static readonly int[] s_all = [1, 2, 3];

    readonly LocalCluster _cluster = new(3);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task All_members_find_each_other_at_their_new_addresses_and_the_log_gets_them()
    {
        await RunStopAndMove();
        foreach (var node in s_all)
        {
            var before = await Offline(node, offline => offline.Report);
            var after = await Offline(node, offline => offline.ChangeAddresses(Members));

            after.Moved.ShouldBe(Members);
            (after with { Moved = [] }).ShouldBe(before, "it changes addresses only");
            (await Offline(node, offline => offline.Report)).ShouldBeEquivalentTo(after, "it is durable");
        }

        foreach (var node in s_all) _cluster.Start(node);

        (await _cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(4);
        await TheLogHasTheNewAddresses();
        foreach (var node in s_all) await _cluster.Stop(node);
        foreach (var node in s_all) (await Offline(node, offline => offline.Report)).Moved.ShouldBeEmpty();
        foreach (var node in s_all) _cluster.Start(node);
        (await _cluster.Groups[2].Query<long>(new HowMany(), timeout: Patience)).ShouldBe(4);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_member_that_comes_later_is_found_by_the_others(bool isReported)
    {
        await RunStopAndMove();
        foreach (var node in new[] { 1, 2 })
        {
            await Offline(node, offline => offline.ChangeAddresses(Members));
            _cluster.Start(node);
        }

        (await _cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(4);

        if (isReported) await Offline(3, offline => offline.ChangeAddresses(Members));
        var third = _cluster.Start(3);
        await TheLogHasTheNewAddresses();
        (await third.Query<long>(new HowMany(), new ReadOptions { From = ReadFrom.LocalNode }, Patience)).ShouldBe(4);
    }

    [Fact]
    public async Task The_last_list_counts()
    {
        await RunStopAndMove();
        await Offline(1, offline =>
        {
            offline.ChangeAddresses(new RaftMember(new NodeId("2"), "10.0.0.2:4051"),
                new RaftMember(new NodeId("3"), "10.0.0.3:4051")).Moved.Count.ShouldBe(2);
            offline.ChangeAddresses(Members[1]).Moved.ShouldBe([Members[1]]);
            var wrong = new RaftMember(new NodeId("2"), offline.Report.Configuration.Find(new NodeId("2"))!.Address);
            offline.ChangeAddresses(wrong).Moved.ShouldBeEmpty("there the log has it");
            offline.ChangeAddresses(Members).Moved.ShouldBe(Members);
            return offline.ChangeAddresses();
        });
        Directory.GetFiles(_cluster.FolderOf(1), "addresses*").ShouldBeEmpty();
    }

    /// <summary>The process dies during the write.</summary>
    [Fact]
    public async Task An_interrupted_change_has_changed_nothing()
    {
        await RunStopAndMove();
        await Offline(1, offline => offline.ChangeAddresses(Members[1]));
        var file = Directory.GetFiles(_cluster.FolderOf(1), "addresses*").ShouldHaveSingleItem();
        await File.WriteAllTextAsync($"{file}.partial", "# half a li");

        (await Offline(1, offline => offline.Report)).Moved.ShouldBe([Members[1]]);
        (await Offline(1, offline => offline.ChangeAddresses(Members))).Moved.ShouldBe(Members);
        Directory.GetFiles(_cluster.FolderOf(1), "addresses*").ShouldBe([file]);
    }

    [Fact]
    public async Task An_invalid_request_is_refused_and_changes_nothing()
    {
        await RunStopAndMove();
        await Offline(1, offline =>
        {
            Refusal(new RaftMember(new NodeId("7"), "10.0.0.7:4051")).ShouldContain("Node 7 is not a member");
            Refusal(new RaftMember(new NodeId("2"), "10.0.0.2")).ShouldContain("is not an address of a member");
            Refusal(Members[1], Members[1]).ShouldContain("named twice");
            Refusal(new RaftMember(new NodeId("2"), Members[2].Address), Members[2])
                .ShouldContain("Nodes 2 and 3 would both be at");
            offline.Report.Moved.ShouldBeEmpty();
            return true;

            string Refusal(params RaftMember[] members) =>
                Should.Throw<ArgumentException>(() => offline.ChangeAddresses(members)).Message;
        });

        var file = Path.Combine(_cluster.FolderOf(1), "addresses~test~1");
        await File.WriteAllTextAsync(file, "2=10.0.0.2\n");
        Should.Throw<RaftStorageException>(() => _cluster.Start(1)).Message.ShouldContain(file);
    }

    async Task RunStopAndMove()
    {
        foreach (var node in s_all) _cluster.Start(node);
        for (var i = 1; i <= 3; i++) (await _cluster.Groups[1].Propose<long>(new Increase(1), Patience)).ShouldBe(i);
        foreach (var node in s_all) await _cluster.Stop(node);
        foreach (var node in s_all) _cluster.Move(node);
    }

    Task TheLogHasTheNewAddresses() =>
        Eventually.Holds("all nodes have the new addresses from the log, and all of it", async () =>
    {
        var seen = await Task.WhenAll(_cluster.Groups.Values.Select(Status));
        return seen.All(status => status is not null && status.AppliedIndex == seen.Max(other => other?.LastEntry.Index)
            && status.CommitIndex == status.AppliedIndex
            && status.Configuration!.Members.Select(member => new RaftMember(member.Id, member.Address))
            .SequenceEqual(Members));
    }, Patience);

    // A node may still name a member's old address meanwhile.
    static async Task<RaftStatus?> Status(RaftGroup group)
    {
        try
        {
            return await group.GetStatus(TimeSpan.FromSeconds(2));
        }
        catch (NodeUnreachableException)
        {
            return null;
        }
    }

    RaftMember[] Members => [.. s_all.Select(node => new RaftMember(new NodeId($"{node}"), _cluster.AddressOf(node)))];

    Task<T> Offline<T>(int node, Func<RaftOfflineNode, T> work) => _cluster.Offline(node, async (system, settings) =>
    {
        await using var offline = await RaftOfflineNode.Open(system, settings);
        return work(offline);
    });
}

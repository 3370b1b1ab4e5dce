namespace AkkaRaft.Tests.Node;

public sealed class NewcomerTests(ITestOutputHelper output) : NodeTestKit(output)
{
    /// <summary>Node 1 came back with an empty disk; node 2 only knows the old one (docs/troubleshooting.md).</summary>
    [Fact, Trait("RaftBug", "B71")]
    public void A_newcomer_with_a_leader_ignores_the_refusal_of_a_lagging_member()
    {
        var own = new StorageId("00000000000000aa00000000000000bb");
        var second = new EntryId(new LogIndex(2), new Term(4));
        var settings = Settings(3);
        var node = StartNode(settings);
        OpenChildren();
        Configuration old = new([new Member(Node(1), Address(1)) { Storage = new StorageId("ee") }, new Member(Node(2),
            Address(2)) { Storage = new StorageId("cc") },
                new Member(Node(3), Address(3)) { Storage = new StorageId("cc") }]);
        Recover(settings, term: 4, new NoOpEntry(new EntryId(new LogIndex(1), new Term(4)), DateTimeOffset.UnixEpoch),
            new ConfigurationEntry(second, DateTimeOffset.UnixEpoch, old));
        Group.ExpectMsg<NodeIsReady>();
        var append = FromPeer(3, new AppendEntries(Node(3), new Term(4), 1, second, [], second.Index));
        node.Tell(append with { Header = append.Header with { ToStorage = own, Configuration = new LogIndex(22) } });
        Machine.ExpectMsg<global::AkkaRaft.StateMachine.ApplyEntries>();

        var header = FromPeer(2, AppendEntriesReply.StaleTerm(Node(2), new Term(4))).Header;
        node.Tell(new IdentityRefused(header with { ToStorage = own }, new StorageId("ee"), new LogIndex(10)));

        Client.Send(node, new StatusRequest(Cluster, GroupName));
        Client.ExpectMsg<StatusReply>().Status.Role.ShouldBe(RaftRole.Follower);
        Group.HasMessages.ShouldBeFalse("it did not fail");
    }

    /// <summary>Node 2 is of a history that a recovery ended, so its later configuration proves nothing.</summary>
    [Fact]
    public void Storage_that_was_never_a_member_waits_to_be_added_when_a_peer_knows_another_under_its_name()
    {
        var own = new StorageId("00000000000000aa00000000000000bb");
        var settings = Settings(3).WithMembers([]).WithJoin(true);
        var node = StartNode(settings, address: Address(1));
        OpenChildren();
        Configuration old = new(Enumerable.Range(1, 3).Select(
            id => new Member(Node(id), Address(id)) { Storage = new StorageId("ee") }).ToArray());
        Recover(settings, term: 4,
            new ConfigurationEntry(new EntryId(new LogIndex(1), new Term(4)), DateTimeOffset.UnixEpoch, old));
        Group.ExpectMsg<NodeIsReady>();

        var header = FromPeer(2, AppendEntriesReply.StaleTerm(Node(2), new Term(4))).Header;
        node.Tell(new IdentityRefused(header with { ToStorage = own }, new StorageId("ee"), new LogIndex(10)));

        Client.Send(node, new StatusRequest(Cluster, GroupName));
        Client.ExpectMsg<StatusReply>().Status.Leader.ShouldBeNull();
        Group.HasMessages.ShouldBeFalse("it did not fail");
    }
}

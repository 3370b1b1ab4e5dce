namespace AkkaRaft.Tests.Repository;

public sealed class PublicTextsTests(ITestOutputHelper output)
{
    [Fact]
    public void Every_public_type_with_a_collection_is_readable_as_text()
    {
        var settings = RaftSettings.Create(RaftSettings.ReferenceConfig.GetConfig("akka.raft")).WithMembers(RaftMember.Parse("1=10.0.0.1:4051"));
        var store = BackupStore.Open("unused");
        var archive = new RaftArchive(store, new(store), new("", new ClusterId("c1"), new GroupId("g"), default, 1));
        var texts = PublicTexts.Of(typeof(Raft).Assembly, settings, archive,
            RaftClientSettings.Default.WithContactPoints(RaftMember.Parse("1=10.0.0.1:4051")));

        foreach (var (type, text) in texts) output.WriteLine($"{type.Name}: {text}");
        texts.Select(text => text.Type).ShouldContain(typeof(RaftStatus));
        texts.Where(text => PublicTexts.IsUnreadable(text.Text) || !text.Text.Contains('1')).ShouldBeEmpty();
    }

    [Fact]
    public void A_status_is_one_sentence()
    {
        var status = new RaftStatus(new NodeId("2"), RaftRole.Follower, new Term(7), new NodeId("1"), new EntryId(new LogIndex(12), new Term(7)), new LogIndex(12), new LogIndex(11), new LogIndex(10))
        {
            Group = new GroupId("orders"), LeaderHeardAgo = TimeSpan.FromMilliseconds(20),
            Configuration = new RaftConfiguration(LogIndex.Zero, true, [new RaftConfigurationMember(new NodeId("2"), "b:1", RaftMemberRole.Voter)]),
            Peers = [new RaftPeerStatus(new NodeId("1"), "a:1") { HeardAgo = TimeSpan.FromMilliseconds(20) }],
        };

        $"{status}".ShouldBe("node 2 of group orders: follower in term 7, leader 1 heard 20 ms ago; last entry 12/7, durable 12, committed 11, applied 10; voter 2=b:1; peers: node 1 heard 20 ms ago");
    }
}

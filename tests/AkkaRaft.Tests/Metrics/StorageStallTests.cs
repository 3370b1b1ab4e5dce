using AkkaRaft.Tests.Node;
using StorageFailed = AkkaRaft.Storage.StorageFailed;

namespace AkkaRaft.Tests.Metrics;

/// <summary>A follower's disk stalls long before the follower lags.</summary>
[Collection(Collector.Alone)]
public sealed class StorageStallTests(ITestOutputHelper output) : NodeTestKit(output)
{
    static readonly RaftSettings s_settings = Settings(3).WithClusterId(new ClusterId("stalls"))
        .WithJournalMaxRestarts(int.MaxValue);

    [Fact]
    public void A_hung_disk_shows_until_it_confirms_the_write()
    {
        using var collector = new Collector("stalls");
        var node = StartNode(s_settings);
        OpenChildren();
        Recover(s_settings, term: 5);
        Group.ExpectMsg<NodeIsReady>();
        Stalled(collector, node, after: 100).ShouldBe(0);

        node.Tell(FromPeer(2, new AppendEntries(Node(2), new Term(5), 1, EntryId.Zero, Entries.Log("5"), LogIndex.Zero),
            "stalls"));
        var write = ExpectAppend();
        Stalled(collector, node, after: 5000).ShouldBeInRange(4.5, 5);

        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(write.WriteId, write.Entries[^1].Id)));
        Stalled(collector, node, after: 200).ShouldBe(0);
    }

    [Fact]
    public void A_full_disk_shows_through_all_retries_until_the_journals_work()
    {
        using var collector = new Collector("stalls");
        var node = StartNode(s_settings);
        for (var second = 1; second <= 3; second++)
        {
            OpenChildren();
            Machine.ExpectMsg<StartMachine>();
            TermJournal.Send(Child("term-journal"),
                new StorageFailed(JournalKind.Term, "a write", new IOException("full")));
            TermJournal.ExpectMsg<FinishJournal>();
            LogJournal.ExpectMsg<FinishJournal>();
            Stalled(collector, node, after: 1000).ShouldBe(second);
        }

        OpenChildren();
        Recover(s_settings, term: 5);
        Group.ExpectMsg<NodeIsReady>();
        Stalled(collector, node, after: 1100).ShouldBe(0);
    }

    double Stalled(Collector collector, IActorRef node, int after)
    {
        for (var passed = 0; passed < after; passed += 25) Advance(25);
        // Its answer comes after the ticks.
        Client.Send(node, new StatusRequest(s_settings.ClusterId, GroupName));
        Client.ExpectMsg<StatusReply>();
        return collector.Collect("akkaraft.storage.stalled")["group=default node=1"];
    }
}

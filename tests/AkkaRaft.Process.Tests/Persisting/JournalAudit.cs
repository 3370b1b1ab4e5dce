using Akka.Persistence;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>Compares a quiescent journal with what its writers and readers have seen.</summary>
internal static class JournalAudit
{
    /// <returns>The number of stored events. Those of a failed write may be among them.</returns>
    public static async Task<int> Run(HashmapCluster cluster, JournalClient client, EventLoad load,
        params EventQuery[] live)
    {
        await load.Reach();
        await using var admin = Statuses.Client(cluster);
        await Statuses.WhenAllAgree(admin, cluster);

        var stored = await EventQuery.Current(client).ToEnd();
        var histories = Histories(stored);
        load.Acknowledged.Where(one => histories[one.Writer].ElementAtOrDefault(one.Number - 1) != one).Take(10)
            .ShouldBeEmpty("Acknowledged events are lost.");
        foreach (var query in live.Concat(TestEvent.Tags.Select(tag => EventQuery.Current(client, tag))))
            await query.ShouldGive(stored);
        foreach (var recovery in (Recovery[])[Recovery.Default, new(SnapshotSelectionCriteria.None)])
            await Task.WhenAll(histories.Select((history, writer) => Recover(client, writer, recovery, history)));

        // Queries see only the leader's tables. This reads every row of every node.
        await Patiently.ReplicasAreEqual(admin.Raft, 3 * ClusterTest.Patience);
        JournalNode.Failures(cluster).ShouldBeEmpty();
        return stored.Length;
    }

    static List<TestEvent>[] Histories((long Offset, TestEvent Event)[] stored)
    {
        var histories = Enumerable.Range(0, EventLoad.Writers).Select(_ => new List<TestEvent>()).ToArray();
        var lastOffset = 0L;
        foreach (var (offset, one) in stored)
        {
            var last = histories[one.Writer].LastOrDefault();
            if (offset <= lastOffset) Assert.Fail($"Offset {offset} follows {lastOffset}.");
            if (one.Number != last.Number + 1 || one.Serial <= last.Serial) Assert.Fail($"{one} follows {last}.");
            histories[one.Writer].Add(one);
            lastOffset = offset;
        }

        return histories;
    }

    static async Task Recover(JournalClient client, int writer, Recovery recovery, List<TestEvent> history)
    {
        var (actor, _) = client.StartScribe(writer, recovery);
        (await actor.Ask<(long, int)>(new Scribe.GetState(), 3 * ClusterTest.Patience))
            .ShouldBe((history.Count, history.Aggregate(0, (digest, one) => one.After(digest))), $"writer {writer}");
        client.System.Stop(actor);
    }
}

using AkkaRaft.StateMachine;
using static AkkaRaft.Simulation.Tests.Indexes.People;

namespace AkkaRaft.Simulation.Tests.Indexes;

/// <summary>In a simulation, the handler of a long query runs 100 ms after its view was frozen.</summary>
public sealed class LongQueryTests
{
    [Theory, InlineData(RaftTableStore.Memory), InlineData(RaftTableStore.Disk)]
    public void A_long_query_sees_none_of_the_writes_that_pass_it(RaftTableStore store)
    {
        using var group = new PeopleCluster(WithMail, rows: 3, settings: all => all.WithTableStore(store));
        group.Settle();
        var before = group.Read(Everything);

        var report = group.Cluster.Query(new Report(group.Script(Everything)), client: 2);
        group.Cluster.RunFor(20.Milliseconds());
        group.Do(people => (people.Rows.Remove(1), people.Rows[2].Mail = "m1", people.Counter.Value = 5));

        report.Result.ShouldBeNull();
        group.End(report).Output.ShouldBe(before);

        static object Everything(People people) =>
            (people.Rows.Count, people.ByMail["m1"].Id, people.Rows[2].Mail, people.Counter.Value, people.Seen);
    }

    [Fact]
    public void A_third_query_waits_and_is_frozen_only_when_it_begins()
    {
        using var group = new PeopleCluster(null);
        var count = new Report(group.Script(people => people.Rows.Count));

        SimulatedOperation[] reports = [.. Enumerable.Range(2, 3).Select(client => group.Cluster.Query(count, client))];
        group.Cluster.RunFor(20.Milliseconds());
        group.Do(people => people.Fill(1));

        reports.Select(report => group.End(report).Output).ShouldBe(["0", "0", "1"], ignoreOrder: true);
    }

    [Fact]
    public void A_corrupt_row_that_is_met_while_freezing_starts_a_repair()
    {
        using var group = new PeopleCluster(WithMail, rows: 1,
            settings: all => all.WithTableStore(RaftTableStore.Disk).WithSnapshotBytes(2000));
        group.Settle();
        var (node, process) = (group.Leader, group.Leader.Host);
        var disk = node.Machine!.Replica.Disk!;
        // Only the first read after a flush goes to the file.
        for (var flush = 0; flush < 3; flush++)
        {
            for (var before = disk.Version; disk.Version == before;) group.Do(people => people.Counter.Value++);
        }

        // One of these rows is the catalog of indexes.
        for (var row = 0; row < 30; row++) node.Corruption.TryTables(Corruption.FlippedBit, row);

        var report = group.Cluster.Query(new Report(group.Script(people => people.ByMail["m1"].Id)));

        group.End(report).Output.ShouldBe("1");
        group.Settle();
        group.Cluster.Counters.Repairs.ShouldBe(1);
        node.Host.ShouldBeSameAs(process);
    }

    /// <summary>The install takes less than a tick, and closes the file that the query reads.</summary>
    [Fact]
    public void A_long_query_that_a_snapshot_overtakes_is_told_to_ask_again()
    {
        using var group = new PeopleCluster(WithMail, rows: 1, settings: all =>
            all.WithTableStore(RaftTableStore.Disk).WithSnapshotEntries(5).WithSnapshotTrailingEntries(0));
        group.Settle();
        group.Lead(1);
        var (cluster, read) = (group.Cluster, new SimulatedRead(ReadConsistency.Local, Node: 3));
        cluster.PartitionNodes([1, 2], [3]);
        var lagging = cluster.AllNodes[2].View.State!.Log.Last.Index;
        while (group.Leader.View.State!.Log.Base.Index <= lagging) group.Do(people => people.Counter.Value++);
        var report = new Report(group.Script(people => people.Rows.Sum(row => row.Key)));

        cluster.Heal();
        Operation last;
        do last = group.End(cluster.Query(report, client: 2, read: read));
        while (cluster.Counters.SnapshotsInstalled == 0);

        last.Error.ShouldNotBeNull().ShouldContain("the node has replaced its state by a snapshot");
    }

    [Fact]
    public void A_slow_ordinary_query_gets_one_warning()
    {
        using var app = new PeopleTester();
        var time = new SteppedTime();
        var turn = new QueryTurn(app.Tester.Machine.Replica.Queries, new StartMachine(null!) { Time = time })
            { AdvisesLongQuery = true };
        var slow = new Ask(app.Script(_ => time.Seconds++).Script);

        turn.Run(new RunQueries([new RunQuery(1, slow)])).Warning!.ShouldContain("register it with LongQuery");
        turn.Run(new RunQueries([new RunQuery(2, slow)])).Warning.ShouldBeNull();
    }

    [Fact]
    public void A_long_query_cannot_write()
    {
        using var app = new PeopleTester();

        Should.Throw<QueryFailedException>(() => app.Tester.Query(new Report(app.Script(one => one.Fill(1)).Script)))
            .Message.ShouldContain("outside a command handler");
    }

    sealed class SteppedTime : TimeProvider
    {
        public long Seconds { get; set; }

        public override long TimestampFrequency => 1;

        public override long GetTimestamp() => Seconds;
    }
}

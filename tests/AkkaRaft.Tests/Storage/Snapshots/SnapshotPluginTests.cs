using Akka.Persistence;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Tests.Storage.Snapshots;

public sealed class SnapshotPluginTests : Akka.TestKit.Xunit2.TestKit
{
    static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(600);

    readonly FakeTimeProvider _time = new();
    readonly List<TimeSpan> _waits = [];
    readonly JournalClaim _claim;
    readonly TestProbe _store;
    readonly SnapshotPlugin _plugin;

    public SnapshotPluginTests()
    {
        _claim = new JournalClaim(7, Patience, _time) { IsWatched = true };
        _store = CreateTestProbe();
        var options = new SnapshotOptions { PluginId = "unused", Location = "a probe", Time = _time, Claim = _claim };
        _plugin = new SnapshotPlugin(_store, TestActor, options, (_, wait, _) => _waits.Add(wait));
    }

    [Fact]
    public void No_request_is_sent_while_the_previous_process_may_still_write()
    {
        _plugin.Load("snapshots", long.MaxValue, (_, _) => { });
        _waits.ShouldHaveSingleItem().ShouldBe(_claim.PollInterval);
        See(JournalKind.Term, JournalKind.Log);
        _plugin.SendNext();
        _waits[^1].ShouldBe(Patience, TimeSpan.FromMilliseconds(1));
        _store.HasMessages.ShouldBeFalse();

        _time.Advance(Patience + TimeSpan.FromMilliseconds(1));
        Saw();
        _plugin.SendNext();

        _store.ExpectMsg<LoadSnapshot>();
    }

    [Fact]
    public void A_node_that_has_not_checked_its_journals_recently_deletes_nothing()
    {
        See(JournalKind.Term, JournalKind.Log);
        _time.Advance(2 * Patience);

        _plugin.DeleteTo("snapshots/1", 16, _ => { });

        _waits.ShouldHaveSingleItem();
        _store.HasMessages.ShouldBeFalse();
        Saw();
        _plugin.SendNext();
        _store.ExpectMsg<DeleteSnapshots>();
    }

    void See(params JournalKind[] journals)
    {
        foreach (var kind in journals) _claim.Begin(kind, _claim.Now, isEmpty: false);
    }

    void Saw()
    {
        foreach (var kind in new[] { JournalKind.Term, JournalKind.Log }) _claim.Saw(kind, _claim.Now);
    }
}

using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Groups;

public sealed class RecoveryWritesTests : JournalTestKit
{
    readonly FaultyDisk _disk;

    public RecoveryWritesTests() : this(new FaultyDisk())
    {
    }

    RecoveryWritesTests(FaultyDisk disk) : base(disk.Config) => _disk = disk;

    protected override void AfterAll()
    {
        base.AfterAll();
        _disk.Dispose();
    }

    /// <summary>No node starts with a log that is ahead of its term journal.</summary>
    [Fact, Trait("RaftBug", "B08")]
    public async Task The_term_is_durable_before_the_entry_of_it_is_written()
    {
        _disk.Plant(TermId, 1, new IdentityRecorded(Identity));
        _disk.Plant(TermId, 2, new TermChanged(new Term(4), null));
        _disk.Plant(LogId, 1, new LogStarted(Storage));
        await using var survivor = await RaftOfflineNode.Open(Sys, Settings());
        _disk.HoldsWrites = true;

        var recovery = survivor.Recover(ThisNode);

        var term = new Term(4 + ManualRecovery.TermsAhead);
        var first = _disk.NextWrite();
        first.Event.ShouldBeOfType<TermChanged>()
            .ShouldBe(new TermChanged(term, ThisNode) { Start = ((TermChanged)first.Event).Start });
        _disk.HeldWrites.ShouldBe(0);
        first.Store();
        var second = _disk.NextWrite();
        second.Event.ShouldBeOfType<EntriesAppended>().Entries.ShouldHaveSingleItem().Term.ShouldBe(term);
        recovery.IsCompleted.ShouldBeFalse("the entry is not durable");
        second.Store();
        (await recovery).Term.ShouldBe(term);
    }

    static RaftSettings Settings() => RaftSettings.Create(Akka.Configuration.ConfigurationFactory.ParseString($$"""
        cluster-id = {{Cluster}}
        node-id = "{{ThisNode}}"
        members = ["{{ThisNode}}=127.0.0.1:4052"]
        data-dir = unused
        journal.plugin-id = "{{FaultyDisk.PluginId}}"
        """)).WithGroupId(Group);
}

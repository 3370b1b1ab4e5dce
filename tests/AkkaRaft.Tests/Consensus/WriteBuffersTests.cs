namespace AkkaRaft.Tests.Consensus;

public sealed class WriteBuffersTests
{
    const int Buffer = 100;
    const int Migrated = 10 * Buffer;

    readonly WriteBuffers _buffers = new(new CoreOptions { TablesOnDisk = true, SnapshotBytes = Buffer });

    [Fact]
    public void The_rows_of_a_migration_make_a_flush_due_and_leave_room_for_two_buffers_until_it_ends()
    {
        _buffers.OnApplied(new Applied(new LogIndex(1)) { StateBytes = Migrated, Obsolete = new LogIndex(1) },
            flushed: LogIndex.Zero);
        (_buffers.IsFlushDue(share: 1, TimeSpan.Zero), _buffers.AreFull).ShouldBe((true, false));

        _buffers.OnFlushBegun();
        AreFullWith((2 * Buffer) - 1).ShouldBeFalse();
        AreFullWith(2 * Buffer).ShouldBeTrue();

        _buffers.OnFlushed();
        AreFullWith(2 * Buffer).ShouldBeTrue();
    }

    bool AreFullWith(long bytes)
    {
        _buffers.OnApplied(new Applied(new LogIndex(2)) { StateBytes = bytes }, flushed: new LogIndex(1));
        return _buffers.AreFull;
    }
}

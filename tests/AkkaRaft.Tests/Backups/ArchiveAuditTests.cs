using AkkaRaft.Archive;

namespace AkkaRaft.Tests.Backups;

public sealed class ArchiveAuditTests
{
    [Theory, InlineData(0, 1), InlineData(10_000, 1), InlineData(40_000, 4), InlineData(300_000, 5)]
    public void The_pause_grows_with_the_listing_up_to_five_intervals(int segments, double intervals) =>
        ArchiveAudit.CostOf(segments).ShouldBe(intervals);
}

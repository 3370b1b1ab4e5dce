namespace AkkaRaft.Dashboard.Tests.Repository;

public sealed class PublicApiTests
{
    [Fact]
    public void The_public_API_is_the_approved_one() =>
        PublicApi.ShouldBeAsApproved(typeof(RaftDashboardExtensions).Assembly);

    [Fact]
    public void All_that_was_released_is_still_there() =>
        PublicApi.MissingSinceRelease(typeof(RaftDashboardExtensions).Assembly).ShouldBeEmpty();
}

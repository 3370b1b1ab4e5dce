namespace AkkaRaft.Dashboard.Tests.Repository;

public sealed class PublicApiTests
{
    const string Folder = "tests/AkkaRaft.Dashboard.Tests/Repository";

    [Fact]
    public void The_public_API_is_the_approved_one() =>
        PublicApi.ShouldBeAsApproved(typeof(RaftDashboardExtensions).Assembly, Folder);

    [Fact]
    public void All_that_was_released_is_still_there() =>
        PublicApi.MissingSinceRelease(typeof(RaftDashboardExtensions).Assembly, Folder).ShouldBeEmpty();
}

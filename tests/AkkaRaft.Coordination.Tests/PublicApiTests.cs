namespace AkkaRaft.Coordination.Tests;

public sealed class PublicApiTests
{
    const string Folder = "tests/AkkaRaft.Coordination.Tests";

    [Fact]
    public void The_public_API_is_the_approved_one() =>
        PublicApi.ShouldBeAsApproved(typeof(RaftLocks).Assembly, Folder);

    [Fact]
    public void All_that_was_released_is_still_there() =>
        PublicApi.MissingSinceRelease(typeof(RaftLocks).Assembly, Folder).ShouldBeEmpty();
}

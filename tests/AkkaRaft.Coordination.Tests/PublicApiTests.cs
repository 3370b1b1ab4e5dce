namespace AkkaRaft.Coordination.Tests;

public sealed class PublicApiTests
{
    [Fact]
    public void The_public_API_is_the_approved_one() =>
        PublicApi.ShouldBeAsApproved(typeof(RaftLocks).Assembly);
}


namespace AkkaRaft.Simulation.Tests.Repository;

public sealed class PublicApiTests
{
    [Fact]
    public void The_public_API_is_the_approved_one() =>
        PublicApi.ShouldBeAsApproved(typeof(SimulatedCluster).Assembly);

    [Fact]
    public void All_that_was_released_is_still_there() =>
        PublicApi.MissingSinceRelease(typeof(SimulatedCluster).Assembly).ShouldBeEmpty();
}

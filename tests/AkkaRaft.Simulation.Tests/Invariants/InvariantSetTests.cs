namespace AkkaRaft.Simulation.Tests.Invariants;

public sealed class InvariantSetTests
{
    [Fact]
    public void Every_invariant_is_in_the_set_once()
    {
        var written = typeof(ClusterInvariant).Assembly.GetTypes()
            .Where(type => type.IsSubclassOf(typeof(ClusterInvariant)) && !type.IsAbstract);
        ClusterInvariants.All().Select(invariant => invariant.GetType()).ShouldBe(written, ignoreOrder: true);
        ClusterInvariants.All()[0].ShouldNotBeSameAs(ClusterInvariants.All()[0]);
    }
}

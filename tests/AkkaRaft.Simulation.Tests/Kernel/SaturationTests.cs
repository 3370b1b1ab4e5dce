namespace AkkaRaft.Simulation.Tests.Kernel;

/// <summary>A host always has a job that is ready to run.</summary>
public sealed class SaturationTests
{
    [Fact]
    public void A_run_ends_although_a_host_is_never_idle()
    {
        using var cluster = Saturated();

        cluster.RunFor(100.Milliseconds());

        cluster.Now.ShouldBeLessThan(2.Seconds());
    }

    [Fact]
    public void A_wait_times_out_although_a_host_is_never_idle()
    {
        using var cluster = Saturated();

        Should.Throw<SimulationFailedException>(
            () => cluster.RunUntil(new Condition("the impossible", _ => false), 100.Milliseconds()));

        cluster.Now.ShouldBeLessThan(2.Seconds());
    }

    // The work ends after three virtual seconds, so that a broken kernel fails the test instead of hanging it.
    static SimulatedCluster Saturated()
    {
        var cluster = new SimulatedCluster(1, new ClusterOptions { StateMachine = () => new IdleMachine() });
        var host = cluster.World.ClientHosts[0];
        cluster.Start();
        Work();
        return cluster;

        void Work()
        {
            if (cluster.Now < 3.Seconds()) host.Kernel.Ready(host, host.Key, Work);
        }
    }

    sealed class IdleMachine : RaftStateMachine
    {
        public IdleMachine() => Command<AddLine>(_ => { });
    }
}

namespace AkkaRaft.Cluster.Tests.Repository;

/// <summary>Applications may have copied the released configuration as a whole.</summary>
public sealed class ReleasedClusterConfTests
{
    /// <summary>Unknown keys are refused.</summary>
    [Fact]
    public void Every_key_is_still_known()
    {
        var released = ConfigurationFactory.ParseString(Release.Settings);

        released.HasPath("akka.raft.cluster.autopilot").ShouldBeTrue();
        RaftClusterSettings.Create(released).Errors().ShouldBeEmpty();
    }
}

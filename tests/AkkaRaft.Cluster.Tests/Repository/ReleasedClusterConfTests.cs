namespace AkkaRaft.Cluster.Tests.Repository;

/// <summary>Applications may have copied the released configuration as a whole.</summary>
public sealed class ReleasedClusterConfTests
{
    /// <summary>Unknown keys are refused.</summary>
    [Theory, MemberData(nameof(Release.Numbers), MemberType = typeof(Release))]
    public void Every_key_is_still_known(string release)
    {
        var released = ConfigurationFactory.ParseString(Release.Of(release).Settings);

        released.HasPath("akka.raft.cluster.autopilot").ShouldBeTrue();
        RaftClusterSettings.Create(released).Errors().ShouldBeEmpty();
    }
}

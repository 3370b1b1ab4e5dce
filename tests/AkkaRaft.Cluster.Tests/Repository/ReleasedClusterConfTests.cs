namespace AkkaRaft.Cluster.Tests.Repository;

/// <summary>Applications may have copied the released configuration as a whole.</summary>
public sealed class ReleasedClusterConfTests
{
    [Fact]
    public void One_error_lists_all_keys_to_delete() =>
        RaftClusterSettings.Create(ConfigurationFactory.ParseString(Release.Settings)).Errors()
            .Select(error => error["akka.raft.".Length..error.IndexOf(' ')])
            .ShouldBe(Release.DeletedKeys.Where(key => key.StartsWith("cluster.")));

    [Fact]
    public void Every_other_key_is_still_known()
    {
        var released = Release.Upgraded(Release.Settings);

        released.HasPath("akka.raft.cluster.autopilot").ShouldBeTrue();
        RaftClusterSettings.Create(released).Errors().ShouldBeEmpty();
    }
}

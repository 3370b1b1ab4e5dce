namespace AkkaRaft.Cluster.Tests.Repository;

public sealed class ClusterTextsTests(ITestOutputHelper output)
{
    [Fact]
    public void Every_public_type_with_a_collection_is_readable_as_text()
    {
        var texts = PublicTexts.Of(typeof(RaftCluster).Assembly);

        foreach (var (type, text) in texts) output.WriteLine($"{type.Name}: {text}");
        texts.Select(text => text.Type).ShouldContain(typeof(RaftClusterStatus));
        texts.Where(text => PublicTexts.IsUnreadable(text.Text) || !text.Text.Contains('1')).ShouldBeEmpty();
    }
}

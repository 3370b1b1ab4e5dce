using AkkaRaft.Cluster.Tests.Stories;

namespace AkkaRaft.Cluster.Tests.Repository;

public sealed class ClusterReadmeTests
{
    [Theory]
    [InlineData("src/AkkaRaft.Cluster/README.md")]
    public void The_example_of_a_page_is_the_one_that_this_project_compiles(string page)
    {
        var example = RepositoryRoot.Read("tests", "AkkaRaft.Cluster.Tests", "Repository", "ClusterExample.cs")
            .TrimEnd();

        RepositoryRoot.Read(page).ShouldContain($"```csharp\n{example}\n```");
    }

    [Fact]
    public async Task The_example_runs()
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-readme-");
        var seed = $"127.0.0.1:{FreePort.Next()}";
        var counter = Props.Create(() => new Tally());
        var first = await ClusteredCounter.Start(counter, "1", seed, seed, isFirst: true,
            Path.Combine(folder.FullName, "1")).WaitAsync(Clustered.Patience);
        var second = await ClusteredCounter.Start(counter, "2", $"127.0.0.1:{FreePort.Next()}", seed, isFirst: false,
            Path.Combine(folder.FullName, "2")).WaitAsync(Clustered.Patience);
        try
        {
            await Eventually.Holds("the autopilot has added the second node", async () =>
                (await first.Group.GetConfiguration(Clustered.Patience)).Learners.Any(), Clustered.Patience);
            (await second.Group.Propose<long>(new Increase(3), Clustered.Patience)).ShouldBe(3);
        }
        finally
        {
            await Task.WhenAll(second.Group.System.Terminate(), first.Group.System.Terminate());
            folder.Delete(recursive: true);
        }
    }
}

using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Tests.Repository;

[Trait("Category", "Integration")]
public sealed class SecurityPageTests
{
    [FactWith(Needs.Shell | Needs.OpenSsl)]
    public async Task Nodes_replicate_with_the_certificates_of_the_manual()
    {
        var page = new ManualPage("docs/security.md");
        await using var cluster = new LocalCluster(2);
        var folder = cluster.FileNamed("");

        await Bash.Succeeds(folder, page["ca"] + page["certificate"]);

        cluster.Configure(RepositoryRoot.Read("hocon", "tls.conf").Replace("\"tls/", $"\"{folder}/tls/"));
        var client = await cluster.StartAll<Tally>();
        (await client.Propose<long>(new Increase(1), TimeSpan.FromMinutes(1))).ShouldBe(1);
    }
}

using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Tests.Repository;

[Trait("Category", "Integration")]
public sealed class SecurityPageTests
{
    [FactWith(Needs.Shell | Needs.OpenSsl), Slow]
    public async Task Nodes_replicate_with_the_certificates_of_the_manual()
    {
        var page = new ManualPage("docs/security.md");
        await using var cluster = new LocalCluster(2);
        var folder = cluster.FileNamed("");
        var shipped = RepositoryRoot.Read("hocon", "tls.conf").Replace("\"tls/", $"\"{folder}/tls/")
            + "akka.raft.tls.roles = enforce";

        await Bash.Succeeds(folder, page["certificates"] + page["openssl"]);

        cluster.Configure(shipped);
        cluster.Start(1);
        cluster.Configure(shipped.Replace("tls/node.", "tls/node2."));
        (await cluster.Start(2).Propose<long>(new Increase(1), TimeSpan.FromMinutes(1))).ShouldBe(1);

        await File.WriteAllTextAsync(Path.Combine(folder, "appsettings.json"), page["settings"]);
        var at = $"--peers 1={cluster.AddressOf(1)},2={cluster.AddressOf(2)} --cluster test --system tally "
            + "--config appsettings.json --timeout 1m";
        await Bash.Succeeds(folder, $"{As("reports")} status {at}; {As("ann")} backup a.backup {at}");
        var (exitCode, output) = await Bash.Run(folder, $"{As("shop")} backup b.backup {at}");
        exitCode.ShouldBe(3);
        output.ShouldContain("a backup in group \"default\" needs the role operator");

        static string As(string name) =>
            $"AKKARAFT_TLS_CERTIFICATE=tls/{name}.crt AKKARAFT_TLS_PRIVATE_KEY=tls/{name}.key akkaraft";
    }
}

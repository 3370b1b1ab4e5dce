using Akka.Actor.Setup;
using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Tests.Repository;

[Trait("Category", "Integration")]
public sealed class SecurityPageTests
{
    [FactWith(Needs.Shell), Slow]
    public async Task The_secret_and_the_tokens_of_the_manual_protect_a_node()
    {
        var page = new ManualPage("docs/security.md");
        await using var cluster = new LocalCluster(1);
        var folder = cluster.FileNamed("");
        await Bash.Succeeds(folder, page["secret"] + page["tokens"]);
        await File.WriteAllTextAsync(Path.Combine(folder, "appsettings.json"), page["secret settings"]);
        var system = cluster.NewSystem(1,
            ActorSystemSetup.Create(new RaftSecretSetup(Path.Combine(folder, "raft.secret"))));
        var group = Raft.Get(system).Start(Props.Create<Tally>(), RaftSettings.Create(system));
        await group.Propose<long>(new Increase(1), TimeSpan.FromMinutes(1));
        var at = $"--peers 1={cluster.AddressOf(1)} --cluster test --system tally --config appsettings.json "
            + "--timeout 1m";

        await Bash.Succeeds(folder, $"""
            akkaraft status {at}
            akkaraft secret issue bob --role operator > bob.secret
            {As("reports")} status {at}
            {As("ann")} backup a.backup {at}
            """);
        var (exitCode, output) = await Bash.Run(folder, $"{As("shop")} backup b.backup {at}");
        exitCode.ShouldBe(3);
        output.ShouldContain("a backup in group \"default\" needs the role operator");
        (await Bash.Run(folder, $"{As("ann")} secret issue eve --role operator")).Output
            .ShouldContain("Only the cluster's secret can issue a token");

        static string As(string name) => $"AKKARAFT_SECRET={name}.secret akkaraft";
    }

    [FactWith(Needs.Shell | Needs.OpenSsl), Slow]
    public async Task Nodes_replicate_with_the_certificates_of_the_manual()
    {
        var page = new ManualPage("docs/security.md");
        await using var cluster = new LocalCluster(2);
        var folder = cluster.FileNamed("");
        var shipped = RepositoryRoot.Read("hocon", "tls.conf").Replace("\"tls/", $"\"{folder}/tls/");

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

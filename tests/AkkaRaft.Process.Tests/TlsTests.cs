
namespace AkkaRaft.Process.Tests;

public sealed class TlsTests(ITestOutputHelper output) : ClusterTest(output)
{
    const int Clients = 4;
    const int WritesBetweenKills = 60;

    static readonly string s_shipped = RepositoryRoot.PathOf("hocon", "tls.conf");

    [Fact, Slow]
    public Task Cluster_over_TLS_serves_and_survives_the_kill_of_its_leader() => WithTls(async (cluster, _) =>
    {
        await cluster.Start(Patience);
        await using var session = DriveSession.Start(cluster, Clients);
        var book = new WriteBook();
        var heartbeat = new LeaderProgress();
        using var end = new CancellationTokenSource();
        var load = session.LoadInBursts(book.Next, operation =>
        {
            book.Note(operation);
            heartbeat.Note(operation);
        }, end.Token);

        var leader = await heartbeat.WhenAcknowledged(WritesBetweenKills, Patience);
        await cluster[leader].Kill();
        heartbeat.Forget(leader);
        (await heartbeat.WhenAcknowledged(WritesBetweenKills, Patience)).ShouldNotBe(leader);
        cluster[leader].Start();
        await cluster[leader].WhenReady(Patience);
        await end.CancelAsync();
        await load;

        await using var client = Statuses.Client(cluster);
        await Statuses.WhenAllAgree(client, cluster);
        await book.Verify(session);
        foreach (var node in cluster.Nodes) (await File.ReadAllTextAsync(node.LogFile)).ShouldNotContain("without TLS");
    });

    /// <summary>Each program first checks its own certificate as a peer would.</summary>
    [Theory, Slow]
    [InlineData("expired", "has expired on ")]
    [InlineData("foreign", "was issued by \"CN=foreign\", which is not a certificate authority (CA) in ")]
    [InlineData("other-host", "names other.invalid, and not 127.0.0.1. That is this system's own address.")]
    [InlineData("none", "there is no such file")]
    public Task Node_and_client_with_a_wrong_certificate_refuse_to_start_and_say_why(string what, string reason) =>
        WithTls(async (cluster, authority) =>
    {
        using var foreign = new TestAuthority(cluster.DataFolder, "foreign");
        var wrong = what switch
        {
            "expired" => authority.Issue("wrong", end: DateTimeOffset.UtcNow.AddDays(-1)),
            "foreign" => foreign.Issue("wrong"),
            "other-host" => authority.Issue("wrong", host: "other.invalid"),
            _ => new TestCertificate(Path.Combine(cluster.DataFolder, "none.crt"),
                Path.Combine(cluster.DataFolder, "none.key")),
        };
        Give(cluster["1"], wrong);

        cluster["1"].Start();
        (await cluster["1"].Process!.Exited.WaitAsync(Patience)).ShouldNotBe(0);
        var said = OwnLine(cluster["1"].LastLines(10));
        said.ShouldContain(
            "The remoting of this ActorSystem refuses to start: its security settings are not in order.");
        said.ShouldContain($"akka.raft.tls.certificate = \"{wrong.Certificate}\": ");
        said.ShouldContain(reason);

        // A client advertises no host that its certificate could name.
        if (what == "other-host") return;
        var client = await RunWith(wrong, "get", "k", "--peers", cluster.Peers, "--config",
            cluster.ConfigFile!.FullName);
        client.ExitCode.ShouldNotBe(0);
        client.Output.ShouldBeEmpty();
        OwnLine(client.Errors).ShouldContain(reason);

        // Akka.Remote may log its own end before the process exits.
        static string OwnLine(IEnumerable<string> lines) =>
            lines.Last(line => !line.Contains("Remoting system has been terminated"));
    });

    /// <summary>It has a foreign certificate, or speaks no TLS.</summary>
    [Theory, InlineData(true), InlineData(false), Slow]
    public Task Node_that_the_others_refuse_takes_no_part_and_they_continue_without_it(bool speaksTls) =>
        WithTls(async (cluster, authority) =>
    {
        // The first election needs all three.
        await cluster.Start(Patience);
        await Put();
        await Task.WhenAll(cluster.Nodes.Select(node => node.Stop()));

        using var foreign = new TestAuthority(cluster.DataFolder, "foreign");
        var stranger = cluster["3"];
        if (speaksTls)
        {
            var both = Path.Combine(cluster.DataFolder, "both.crt");
            await File.WriteAllTextAsync(both, authority.Pem + Environment.NewLine + foreign.Pem);
            Give(stranger, foreign.Issue("stranger"));
            stranger.Environment["AKKARAFT_TLS_AUTHORITY"] = both;
        }
        else
        {
            var none = Path.Combine(cluster.DataFolder, "plain.conf");
            await File.WriteAllTextAsync(none, "akka.loglevel = INFO");
            stranger.ConfigFile = new FileInfo(none);
        }

        foreach (var node in cluster.Nodes) node.Start();
        await Task.WhenAll(cluster["1"].WhenReady(Patience), cluster["2"].WhenReady(Patience));
        await Put();

        foreach (var id in new[] { "1", "2" })
        {
            await cluster[id].Process!.Errors.WaitFor("the refusal", line => speaksTls
                ? line.Contains("was refused: the certificate \"CN=stranger\" was issued by \"CN=foreign\"")
                : line.Contains("was refused: it does not use TLS"), Patience);
            cluster[id].LastLines(1000).ShouldNotContain(line => line.Contains("peer 3 found"));
        }

        if (speaksTls)
            await stranger.Process!.Errors.WaitFor("to be told so",
                line => line.Contains("refuses this one: it says that the certificate \"CN=stranger\""), Patience);
        await stranger.Process!.Errors.WaitFor(
            "to notice that it is alone",
            line => line.Contains("Node 3 cannot reach node 1") && line.Contains("TLS on only one of the two"),
            Patience);
        stranger.LastLines(1000).ShouldNotContain(line =>
            line.Contains("peer 1 found") || line.Contains("peer 2 found") || line.Contains("leads term"));
        cluster["1"].IsAlive.ShouldBeTrue();
        cluster["2"].IsAlive.ShouldBeTrue();

        Task Put() => Eventually.Holds("a write",
            () => Hashmap.Run("put", "k", "1", "--peers", cluster.Peers, "--config", cluster.ConfigFile!.FullName),
            run => run.ExitCode == 0);
    });

    [Fact, Slow]
    public Task Client_without_TLS_gets_no_answer_and_is_told_that_nothing_was_applied() =>
        WithTls(async (cluster, _) =>
    {
        await cluster.Start(Patience);

        var run = await Hashmap.Run("put", "k", "1", "--peers", cluster.Peers, "--timeout", "1s");

        run.ExitCode.ShouldBe(3, $"{run}");
        run.Errors[^1].ShouldContain("definitely not applied");
        await cluster["1"].Process!.Errors.WaitFor("the refusal",
            line => line.Contains("A connection from 127.0.0.1 was refused: it does not use TLS"), Patience);
    });

    [Fact, Slow]
    public Task Server_listens_on_loopback_and_refuses_more_without_a_secret() => WithCluster(1, async cluster =>
    {
        var node = cluster["1"];
        var port = System.Net.IPEndPoint.Parse(node.Address).Port;
        await cluster.Start(Patience);
        ListensOnlyAt("127.0.0.1", port).ShouldBeTrue();
        await node.Stop();

        node.MoreArguments.AddRange(["--listen", $"0.0.0.0:{port}"]);
        node.Start();

        (await node.Process!.Exited.WaitAsync(Patience)).ShouldNotBe(0);
        node.LastLines(10).ShouldContain(line => line.Contains("akkaraft secret new"));
    });

    static bool ListensOnlyAt(string address, int port) =>
        System.Net.NetworkInformation.IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
            .Where(at => at.Port == port)
            .All(at => (at.Address.IsIPv4MappedToIPv6 ? at.Address.MapToIPv4() : at.Address).ToString() == address);

    Task WithTls(Func<HashmapCluster, TestAuthority, Task> test,
        [System.Runtime.CompilerServices.CallerMemberName] string name = "")
    {
        TestAuthority? authority = null;
        return WithCluster(3, async cluster =>
        {
            using (authority) await test(cluster, authority!);
        }, configFile: folder =>
        {
            authority = new TestAuthority(folder, "authority");
            var good = authority.Issue("good");
            var file = new FileInfo(Path.Combine(folder, "with-tls.conf"));
            File.WriteAllText(file.FullName, $$"""
                include "{{s_shipped}}"
                akka.raft.tls { certificate = "{{good.Certificate}}", private-key = "{{good.Key}}", authority = "{{authority.File}}" }
                """);
            return file;
        }, name: name);
    }

    static void Give(HashmapNode node, TestCertificate certificate)
    {
        node.Environment["AKKARAFT_TLS_CERTIFICATE"] = certificate.Certificate;
        node.Environment["AKKARAFT_TLS_PRIVATE_KEY"] = certificate.Key;
    }

    static Task<HashmapRun> RunWith(TestCertificate certificate, params string[] arguments) =>
        Hashmap.Run(new Dictionary<string, string>
    {
        ["AKKARAFT_TLS_CERTIFICATE"] = certificate.Certificate,
        ["AKKARAFT_TLS_PRIVATE_KEY"] = certificate.Key,
    }, arguments);
}

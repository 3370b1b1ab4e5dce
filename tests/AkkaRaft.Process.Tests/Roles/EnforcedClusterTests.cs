using AkkaRaft.Process.Tests.Persisting;
using AkkaRaft.Process.Tests.Served;
using static AkkaRaft.Process.Tests.Served.ServedFolder;

namespace AkkaRaft.Process.Tests.Roles;

/// <summary>Clusters of real processes that enforce roles, with certificates of <c>akkaraft certs</c>.</summary>
[Slow]
public sealed class EnforcedClusterTests(ITestOutputHelper output) : ServedTest(output)
{
    const string Issue = "akkaraft certs issue --force";

    [FactWith(Needs.Shell | Needs.History)]
    public Task A_TLS_cluster_of_the_last_release_reaches_enforce_without_a_failed_request() =>
        WithCluster(3, async cluster =>
    {
        var (folder, released) = (cluster.DataFolder, await ReleasedPrograms.Of("Hashmap"));
        using var authority = new TestAuthority(Directory.CreateDirectory(Path.Combine(folder, "tls")).FullName, "ca");
        await File.WriteAllTextAsync(Path.Combine(folder, "tls", "ca.key"), authority.KeyPem);
        foreach (var name in (string[])["node", "shop"]) authority.Issue(name, roles: []);
        foreach (var node in cluster.Nodes) (node.Program, node.ConfigFile) = (released, Settings(folder, "node"));
        await cluster.Start(Patience);
        await using var shop = DriveSession.Start(cluster, 4, timeout: "60s", program: released);
        var (book, progress) = (new WriteBook(), new LeaderProgress());
        using var end = new CancellationTokenSource();
        var load = shop.LoadInBursts(book.Next, operation =>
        {
            book.Note(operation);
            progress.Note(operation);
        }, end.Token);

        await RestartEach("audit");
        await Bash.Succeeds(folder, $"{Issue} node --role node --host 127.0.0.1\n"
            + $"{Issue} shop --role client --group default --host 127.0.0.1\n"
            + $"{Issue} reports --role client --group default --read-only --host 127.0.0.1");
        await RestartEach("audit");
        await RestartEach("enforce");

        await end.CancelAsync();
        await load;
        Report.WriteLine($"{book.Acknowledged} writes were acknowledged.");
        shop.History.Where(operation => !operation.Answer.IsOk).ShouldBeEmpty();
        await book.Verify(shop);
        cluster.Nodes.SelectMany(node => File.ReadLines(node.LogFile))
            .ShouldNotContain(line => line.Contains("denied"));

        await using var reader = ChildProcess.Start(HashmapProgram.StartedBy([], released, ["put", "k", "1", "--peers",
            cluster.Peers, "--timeout", "60s", "--config", Settings(folder, "reports").FullName]));
        (await reader.Exited.WaitAsync(Patience)).ShouldBe(3);
        reader.Errors.Lines.ShouldContain(line => line.Contains("needs the role client:default"));

        async Task RestartEach(string mode)
        {
            foreach (var node in cluster.Nodes)
            {
                await progress.WhenAcknowledged(30, 2 * Patience);
                (await node.Stop().WaitAsync(Patience)).ShouldBe(0);
                (node.Program, node.ConfigFile) = (null, Settings(folder, "node", mode));
                node.Start();
                await node.WhenReady(Patience);
            }

            await progress.WhenAcknowledged(30, 2 * Patience);
        }
    }, configFile: folder => Settings(folder, "shop"));

    [FactWith(Needs.Shell)]
    public Task Locks_keys_the_tool_and_the_dashboard_work_through_a_failover() => InFolder(async user =>
    {
        await Certificates(user.Path, "coordination");
        string[] As(string name) =>
            ["--peers", user.Peers(3), "--config", Settings(user.Path, name, "enforce").FullName];
        string[] group = ["--cluster", "coordination", "--group", "coordination"];
        var (node, shop, reports, ann) = (As("node"), As("shop"), As("reports"), As("ann"));
        var nodes = await Task.WhenAll(Enumerable.Range(1, 3).Select(id => user.Serve(["--id", $"{id}", .. node])));
        await Repeated(["kv", "put", "a", "before", .. shop]);
        var holder = user.Start(["lock", "job", "--lease", "1m", "--owner", "shop", .. shop, "--", "sh", "-c",
            "tail -f /dev/null & trap 'kill $!; exit 7' TERM; echo held; wait"]);
        var watch = user.Start(["kv", "watch", "a", "--present", .. reports]);
        var dashboard = user.Start(["dashboard", .. group, .. reports]);
        await Says(holder.Output, "held");
        await watch.Output.WaitFor("the key", line => line.Contains("before"), Patience);

        await Repeated(["transfer", "1", .. group, .. ann]);
        await nodes[0].DisposeAsync();

        await Repeated(["kv", "put", "a", "after", .. shop]);
        await watch.Output.WaitFor("the change", line => line.Contains("after"), Patience);
        using var browser = new HttpClient();
        var page = $"http{await Says(dashboard.Output, "http")}/data";
        await Eventually.Holds("the holder and the lost node on the dashboard", () => browser.GetStringAsync(page),
            data => data.Contains("[\"job\",\"shop\",") && data.Contains("unreachable"));
        holder.Terminate();
        (await End(holder)).ExitCode.ShouldBe(7);
        await Repeated(["lock", "job", "--timeout", "30s", .. shop, "--", "true"]);
        await Repeated(["members", "remove", "1", .. group, .. ann]);
        nodes.SelectMany(one => one.Errors.Lines).ShouldNotContain(line => line.Contains("denied"));

        string[][] denied = [["lock", "job", .. reports, "--", "true"], ["kv", "put", "a", "b", .. reports],
            ["members", "remove", "2", .. group, .. shop], ["verify", .. group, .. shop],
                ["timers", .. group, .. shop]];
        foreach (var command in denied)
            (await user.Ends(3, command)).Errors.ShouldContain(line => line.Contains("needs the role"));

        var outsider = $"http{await Says(user.Start(["dashboard", .. group, .. As("other")]).Output, "http")}/data";
        await Eventually.Holds("the denial on the dashboard", () => browser.GetStringAsync(outsider),
            data => data.Contains("needs the role client:coordination:read-only"));

        // A busy machine may have an election at any moment.
        Task Repeated(string[] arguments) => Eventually.Holds(
            string.Join(' ', arguments), () => user.Run(arguments), run => run.ExitCode == 0, Patience);
    });

    [FactWith(Needs.Shell)]
    public Task The_journal_of_a_client_works_through_a_failover() => WithCluster(3, async cluster =>
    {
        await Certificates(cluster.DataFolder, JournalNode.Group);
        JournalNode.Use(cluster, "");
        await File.AppendAllTextAsync(cluster.Nodes[0].ConfigFile!.FullName,
            Hocon(cluster.DataFolder, "node", "enforce"));
        await cluster.Start(Patience);
        await using var client = new JournalClient(cluster, more: Hocon(cluster.DataFolder, "shop", "enforce"));
        await using var observer = Statuses.Client(cluster);
        var scribe = client.StartScribe(1).Actor;
        await scribe.Ask(new Scribe.Write(0, 150, 2000), Patience);

        await cluster[(await observer.Raft.FindLeader(Patience)).Node.Value].Kill();

        await scribe.Ask(new Scribe.Write(150, 10, 2000), Patience);
        var state = await scribe.Ask<(long Events, int)>(new Scribe.GetState(), Patience);
        state.Events.ShouldBe(160);
        (await client.StartScribe(1).Actor.Ask(new Scribe.GetState(), Patience)).ShouldBe(state);
        cluster.Nodes.SelectMany(node => File.ReadLines(node.LogFile))
            .ShouldNotContain(line => line.Contains("denied"));
    }, configFile: folder => Settings(folder, "ann", "enforce"));

    static Task<string> Certificates(string folder, string group) => Bash.Succeeds(folder, $"""
        akkaraft certs ca
        {Issue} node --role node --host 127.0.0.1
        {Issue} ann --role operator
        {Issue} shop --role client --group {group}
        {Issue} reports --role client --group {group} --read-only
        {Issue} other --role client --group other
        """);

    static string Hocon(string folder, string name, string? mode) => $$"""

        akka.remote.adapters.raft-tls = "AkkaRaft.Tls.TlsAdapterProvider,AkkaRaft"
        akka.remote.dot-netty.tcp.applied-adapters = ["raft-tls"]
        akka.raft.tls {
          certificate = "{{folder}}/tls/{{name}}.crt", private-key = "{{folder}}/tls/{{name}}.key"
          authority = "{{folder}}/tls/ca.crt"
          {{(mode is null ? "" : $"roles = {mode}")}}
        }
        """;

    static FileInfo Settings(string folder, string name, string? mode = null)
    {
        var file = new FileInfo(Path.Combine(folder, $"{name}-{mode}.conf"));
        if (!file.Exists) File.WriteAllText(file.FullName, Hocon(folder, name, mode));
        return new FileInfo(file.FullName);
    }
}

namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>orders.service under systemd, on three hosts that are installed with the manual's commands.</summary>
[Trait("Category", "Smoke"), Collection(ServiceImage.Users)]
public sealed class SystemdTests(ServiceImage image, ITestOutputHelper output) : ClusterTest(output)
{
    const string Share = "var-backups-orders.mount", Settings = "/opt/orders/appsettings.Production.json";

    static readonly ManualPage Deployment = new("docs/deployment.md"), Restore = new("docs/restore.md");

    [FactWith(Sandbox.Prerequisites)]
    public Task The_unit_serves_from_the_installation_to_a_restore() => WithFolder(async folder =>
    {
        await image.WhenBuilt();
        await using var box = await Sandbox.Open(folder, ".example.internal");
        await box.Succeeds($"{Deployment["secret"]}mkdir share\ncp '{Sandbox.Script("boot.sh")}' .");
        var hosts = await Task.WhenAll(Enumerable.Range(0, 3).Select(node => Install(box, node)));
        try
        {
            await StartsAfterTheMountWithPrivateFiles(hosts[0]);
            await new SeatService(box).WhenReady(0, 1, 2);
            await new SeatService(box).HasMetricsOnlyOnTheirOwnPort(0);
            await RotatesTheSecretWithoutARestart(box, hosts);
            await ReturnsAfterSignalsAndAReboot(hosts[1]);
            await RunsWithoutTheShare(hosts[2]);
            await UndoABadCommand(box, hosts);
        }
        finally
        {
            foreach (var host in hosts) await box.Run($"{host.Inside("journalctl")} > {host.Name}-journal.log");
        }
    });

    async Task<Guest> Install(Sandbox box, int node)
    {
        var host = new Guest(box, node, image.Debian,
            [".:/root", $"{image.Files}/app:/root/publish:ro", $"{image.Files}/opt/akkaraft:/usr/local/bin:ro",
                "share:/mnt/share"],
            ["env", "--ignore-environment", "--chdir", "/root", "PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"]);
        await Boot(host);
        await host.Succeeds($"{Deployment["install"]}chown orders /mnt/share\n{Deployment["enable"]}");
        return host;
    }

    static async Task Boot(Guest host)
    {
        await host.Start("./boot.sh");
        await host.Until("systemctl is-active multi-user.target");
    }

    static async Task StartsAfterTheMountWithPrivateFiles(Guest host)
    {
        var mounted = long.Parse(await Show(host, "ActiveEnterTimestampMonotonic", Share));
        var started = long.Parse(await Show(host, "ExecMainStartTimestampMonotonic"));
        var process = await host.Succeeds($"grep Umask /proc/{await Show(host, "MainPID")}/status");
        var mode = await host.Succeeds("stat --format %a /var/lib/orders");
        host.Name.ShouldSatisfyAllConditions(
            () => mounted.ShouldBeInRange(1, started), () => process.ShouldEndWith("0077"), () => mode.ShouldBe("700"));
    }

    static async Task RotatesTheSecretWithoutARestart(Sandbox box, Guest[] hosts)
    {
        var processes = await Task.WhenAll(hosts.Select(host => Show(host, "MainPID")));
        var install = Deployment.Commands("install").Single(command => command.Contains("raft.secret"));

        await new RotationDrill(box, string.Join('\n', hosts.Select(host => host.Inside(install))),
            hosts[0].Inside(Deployment["status on a host"])).Run();

        (await Task.WhenAll(hosts.Select(host => Show(host, "MainPID")))).ShouldBe(processes);
    }

    static async Task ReturnsAfterSignalsAndAReboot(Guest host)
    {
        var seats = new SeatService(host.Box);
        await seats.Reserve(host.Node, "A1", "ann");
        foreach (var signal in (string[])["KILL", "TERM"])
        {
            var process = await Show(host, "MainPID");
            await host.Succeeds($"kill -{signal} {process}");
            await host.Until($"test ! -e /proc/{process}");
            await seats.WhenReady(host.Node);
        }

        await host.Kill();
        await Boot(host);
        (await seats.BuyerOf(host.Node, "A1")).ShouldBe("ann");
    }

    static async Task RunsWithoutTheShare(Guest host)
    {
        await host.Succeeds($"systemctl mask --now {Share}\nsystemctl is-active orders\nsystemctl restart orders");
        var process = await Show(host, "MainPID");
        await host.Succeeds($"! grep /var/backups/orders /proc/{process}/mounts");
        await new SeatService(host.Box).Reserve(host.Node, "A2", "ann");
        await host.Succeeds($"systemctl unmask {Share}\nsystemctl start {Share}");
        // The same process sees the share again, although ProtectSystem gives it its own mounts.
        await host.Succeeds($"grep /var/backups/orders /proc/{process}/mounts");
    }

    static async Task UndoABadCommand(Sandbox box, Guest[] hosts)
    {
        var drill = new RestoreDrill(box, hosts[0].Inside(Restore["shell on a host"]));
        var restore = Restore["restore a host"];
        await drill.ArchiveAGoodAndABadCommand();
        await IsRefused(hosts[0], restore, "The service is running");

        await Task.WhenAll(hosts.Select(host => host.Succeeds(Restore["stop a host"])));
        foreach (var host in hosts) (await Show(host, "Result")).ShouldBe("success");
        await drill.FoldBeforeTheBadCommand();
        await IsRefused(hosts[0], restore.Replace("restore.backup", "mistyped.backup"), "mistyped.backup");
        await IsRefused(hosts[0], restore.Replace("orders-20300131", "orders"), "already has the cluster id");
        await IsRefused(hosts[0], "/opt/orders/restore-host.sh orders-2 --join", "is an initial member");

        // This host has a second group, and is a client of another cluster.
        await hosts[1].Succeeds($$"""
            mkdir /var/lib/orders/raft/us; touch /var/lib/orders/raft/us/journal.db
            sed --in-place '1a "Stock": { "ClusterId": "stock" },' {{Settings}}
            """);
        await IsRefused(hosts[1], restore, "has the cluster ids orders, stock");
        var ofOwnCluster = restore.Replace("sudo", "sudo OLD_ID=orders").TrimEnd();
        await IsRefused(hosts[1], ofOwnCluster, "the group us would start empty");
        await hosts[1].Succeeds($"{ofOwnCluster} us=none\ngrep '\"stock\"' {Settings}");

        // This host has also lost its disk.
        await hosts[2].Succeeds("mv /var/lib/orders /var/lib/lost");
        await hosts[2].Succeeds(restore.Replace(" /var/backups", " default=/var/backups"));
        await hosts[0].Succeeds(restore);
        await drill.OnlyTheBadCommandIsUndone();
        var repeated = await box.Run(hosts[0].Inside(Restore["stop a host"] + restore));
        $"{repeated}".ShouldContain("a second restore would lose the writes");
        (await hosts[0].Succeeds("ls /var/lib/orders")).ShouldMatch(@"^raft\nraft\.before-\w+$");
    }

    static async Task IsRefused(Guest host, string command, string reason)
    {
        var run = await host.Box.Run(host.Inside(command));
        run.ExitCode.ShouldNotBe(0);
        $"{run}".ShouldContain(reason);
        (await host.Succeeds("ls /var/lib/orders")).ShouldNotContain("before");
    }

    static Task<string> Show(Guest host, string property, string unit = "orders") =>
        host.Succeeds($"systemctl show {unit} --property {property} --value");
}

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>Each file of samples/deploy, by a real tool and by real processes. No image is built.</summary>
public sealed class DeployFileTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly string s_tools = ThisMachine.Prerequisites.Tools;

    [TheoryWith(Needs.Compose | Needs.Systemd | Needs.NpmValidators)]
    [InlineData("Dockerfile", "WORKDIR /app", "WORKDIRR /app")]
    [InlineData("compose.yaml", "hostname: orders-1", "host-name: orders-1")]
    [InlineData("kubernetes.yaml", "replicas: 3", "replicas: three")]
    [InlineData("orders.service", "Restart=on-failure", "Restart=sometimes")]
    public Task Its_tool_accepts_the_file_and_refuses_a_mistake(string file, string right, string wrong) =>
        WithFolder(async folder =>
    {
        var (text, copy) = (File.ReadAllText(DeployFiles.PathOf(file)), Path.Combine(folder, file));
        File.WriteAllText(copy, text);
        (await Complaints(copy)).ShouldBeEmpty();

        File.WriteAllText(copy, text.Replace(right, wrong, StringComparison.Ordinal));
        (await Complaints(copy)).ShouldNotBeEmpty();
    });

    [FactWith(Needs.Mounts)]
    public Task The_environment_of_the_compose_file_forms_a_cluster() => WithFolder(async folder =>
    {
        await using var containers = new Machines(folder, DeployFiles.OfCompose(), "");
        await FormsACluster(containers);
    });

    [FactWith(Needs.Mounts)]
    public Task The_environment_of_the_unit_forms_a_cluster_with_TLS_and_is_restored() => WithFolder(async folder =>
    {
        await using var hosts = new Machines(folder, DeployFiles.OfUnit(), ".example.internal");
        var settings = Path.Combine(folder, "app", "appsettings.Production.json");
        File.Copy(DeployFiles.PathOf("appsettings.Production.json"), settings);
        hosts.Environment["Raft__BindHost"] = DeployFiles.AnyAddress;
        using var authority = new TestAuthority(folder, "authority");
        var certificate = authority.Issue("nodes", "*.example.internal");
        hosts.Environment["Raft__Tls__Certificate"] = certificate.Certificate;
        hosts.Environment["Raft__Tls__PrivateKey"] = certificate.Key;
        hosts.Environment["Raft__Tls__Authority"] = authority.File;
        // All connections come from 127.0.0.1.
        hosts.Environment["Raft__Tls__CheckClientHost"] = "false";

        await FormsACluster(hosts);

        foreach (var name in hosts.Environment.Keys.Where(name => name.Contains("Tls", StringComparison.Ordinal))
            .ToList())
            hosts.Environment.Remove(name);
        (await hosts.Tool(0, "status")).ExitCode.ShouldBe(3, "the nodes answer only with TLS");

        await hosts.LoseVolume(1);
        File.WriteAllText(settings, File.ReadAllText(settings).Replace("\"orders\"", "\"restored\""));
        var restore = await hosts.Tool(1, "restore", Directory.GetFiles(hosts.Backups, "*.backup")[0]);
        restore.ExitCode.ShouldBe(0);
        restore.Errors[0].ShouldMatch("node orders-1 of cluster restored .* in /var/lib/orders/raft$");
    });

    static async Task FormsACluster(Machines machines)
    {
        machines.Start(0, 1, 2);
        await machines.WhenReady(0, 1, 2);
        (await machines.Ask(1, HttpMethod.Put, "default/A1")).ShouldBe("true");
        (await machines.Ask(2, HttpMethod.Get, "default/A1")).ShouldBe("ann");
        var status = await Eventually.Holds("a status", () => machines.Tool(0, "status"), run => run.ExitCode == 0);
        status.Output.ShouldContain("Leader");
        await Eventually.Holds("the first backup", () => Directory.GetFiles(machines.Backups, "*.backup").Length > 0);
    }

    static async Task<string> Complaints(string file)
    {
        string[] command = Path.GetFileName(file) switch
        {
            "Dockerfile" => [Path.Combine(s_tools, "node_modules", ".bin", "dockerfile-utils"), "lint", file],
            "compose.yaml" => ["docker-compose", "--file", file, "config", "--quiet"],
            "kubernetes.yaml" => ["node",
                RepositoryRoot.PathOf("tests", "AkkaRaft.Process.Tests", "Deploy", "validate.mjs"), s_tools, file],
            _ => ["systemd-analyze", "verify", file],
        };
        await using var tool = ChildProcess.Start(new(command[0], command[1..]));
        var exitCode = await tool.Exited.WaitAsync(Patience);
        return string.Join('\n', tool.Output.Lines.Concat(tool.Errors.Lines))
            + (exitCode == 0 ? "" : $"exit code {exitCode}");
    }
}

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>Each file of samples/deploy, by a real tool and by real processes. No image is built.</summary>
public sealed class DeployFileTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly string s_tools = ThisMachine.Prerequisites.Tools;

    [TheoryWith(Needs.Compose | Needs.Systemd | Needs.NpmValidators), Slow]
    [InlineData("Dockerfile", "WORKDIR /app", "WORKDIRR /app")]
    [InlineData("compose.yaml", "hostname: orders-1", "host-name: orders-1")]
    [InlineData("kubernetes.yaml", "replicas: 3", "replicas: three")]
    [InlineData("orders.service", "Restart=always", "Restart=sometimes")]
    public Task Its_tool_accepts_the_file_and_refuses_a_mistake(string file, string right, string wrong) =>
        WithFolder(async folder =>
    {
        var (text, copy) = (File.ReadAllText(DeployFiles.PathOf(file)), Path.Combine(folder, file));
        File.WriteAllText(copy, text);
        (await Complaints(copy)).ShouldBeEmpty();

        File.WriteAllText(copy, text.Replace(right, wrong, StringComparison.Ordinal));
        (await Complaints(copy)).ShouldNotBeEmpty();
    });

    [Theory]
    [InlineData("secret"), InlineData("apply")]
    public void The_workflow_deploys_to_Kubernetes_with_the_commands_of_the_manual(string block)
    {
        Words(RepositoryRoot.Read(".github/workflows/ci.yml"))
            .ShouldContain(Words(new ManualPage("docs/deployment.md")[block]));

        static string Words(string script) =>
            string.Join(' ', script.Split([' ', '\n', '\\'], StringSplitOptions.RemoveEmptyEntries));
    }

    [FactWith(Needs.Mounts), Slow]
    public Task The_environment_of_the_compose_file_forms_a_cluster() => WithFolder(async folder =>
    {
        await using var containers = new Machines(folder, DeployFiles.OfCompose(), "");
        var script = DeployFiles.SecretOfCompose.Replace(Machines.SecretFolder, ".", StringComparison.Ordinal);
        // The script runs at each start, and must keep the first secret.
        await Bash.Succeeds(containers.Secrets, $"{script}cp raft.secret first\n{script}cmp raft.secret first");
        await FormsACluster(containers);
    });

    [FactWith(Needs.Mounts), Slow]
    public Task The_environment_of_the_unit_forms_a_cluster_and_is_restored() => WithFolder(async folder =>
    {
        await using var hosts = new Machines(folder, DeployFiles.OfUnit(), ".example.internal");
        var settings = Path.Combine(folder, "app", "appsettings.Production.json");
        File.Copy(DeployFiles.PathOf("appsettings.Production.json"), settings);
        hosts.Environment["Raft__BindHost"] = DeployFiles.AnyAddress;
        await hosts.CreateSecret();

        await FormsACluster(hosts);

        await hosts.LoseVolume(1);
        File.WriteAllText(settings, File.ReadAllText(settings).Replace("\"orders\"", "\"restored\""));
        var restore = await hosts.Tool(1, "restore", Directory.GetFiles(hosts.Backups, "*.backup")[0]);
        restore.ExitCode.ShouldBe(0);
        restore.Errors[0].ShouldMatch("node orders-1 of cluster restored .* in /var/lib/orders/raft$");
    });

    [FactWith(Needs.Mounts), Slow]
    public Task A_cluster_with_certificates_moves_to_a_secret_with_its_data() => WithFolder(async folder =>
    {
        await using var pods = await Machines.OfStatefulSet(folder);
        await Bash.Succeeds(pods.Secrets, """
            akkaraft certs ca --dir ../ca
            akkaraft certs issue node --role node --host '*.nodes.orders.svc' --ca ../ca --dir .
            """);
        // What the manifest of 0.6 has in place of the secret.
        Dictionary<string, string> certificates = new()
        {
            ["Raft__Tls__Certificate"] = $"{Machines.SecretFolder}/node.crt",
            ["Raft__Tls__PrivateKey"] = $"{Machines.SecretFolder}/node.key",
            ["Raft__Tls__Authority"] = $"{Machines.SecretFolder}/ca.crt",
            ["Raft__Tls__Roles"] = "Enforce",
            ["Raft__Tls__CheckClientHost"] = "false",
        };
        pods.Environment.Remove("Raft__Secret", out var secret).ShouldBeTrue();
        foreach (var (name, value) in certificates) pods.Environment[name] = value;
        pods.Start(0, 1, 2);
        await pods.WhenReady(0, 1, 2);
        (await pods.Ask(1, HttpMethod.Put, "default/A1")).ShouldBe("true");

        await Task.WhenAll(pods.Running.Select(pods.Stop));
        foreach (var name in certificates.Keys) pods.Environment.Remove(name);
        pods.Environment["Raft__Secret"] = secret;
        pods.Start(0, 1, 2);

        await pods.WhenReady(0, 1, 2);
        await pods.When(2, "default/A1", "ann");
    });

    static async Task FormsACluster(Machines machines)
    {
        machines.Start(0, 1, 2);
        await machines.WhenReady(0, 1, 2);
        (await machines.Ask(1, HttpMethod.Put, "default/A1")).ShouldBe("true");
        (await machines.Ask(2, HttpMethod.Get, "default/A1")).ShouldBe("ann");
        // On a busy machine, the TLS handshakes of a cold tool take longer than the default of 2 s.
        var status = await Eventually.Holds("a status", () => machines.Tool(0, "status", "--timeout", "20s"),
            run => run.ExitCode == 0);
        status.Output.ShouldContain("Leader");
        await Eventually.Holds("the first backup", () => Directory.GetFiles(machines.Backups, "*.backup").Length > 0);

        var token = await machines.Succeeds(0, "akkaraft secret issue shop --role client --group default");
        machines.Environment["AKKARAFT_SECRET"] = token;
        (await machines.Tool(0, "transfer", "--timeout", "30s")).Errors
            .ShouldContain(line => line.Contains("needs the role operator", StringComparison.Ordinal));
        machines.Environment.Remove("AKKARAFT_SECRET");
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

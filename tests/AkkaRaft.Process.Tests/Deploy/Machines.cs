using System.Collections.Concurrent;
using System.Security.Cryptography;

namespace AkkaRaft.Process.Tests.Deploy;

/// <summary>
/// Hosts orders-0 to orders-4 that run tests/fixtures/Deployed with one environment. Each has its own host name,
/// loopback address and volume, by namespaces of the kernel; that needs root.
/// </summary>
internal sealed class Machines : IAsyncDisposable
{
    public const string SecretFolder = "/etc/orders/secret";

    const int Count = 5;

    readonly string _folder;
    readonly string _domain;
    readonly int[] _moves = new int[Count];
    readonly string _network = $"127.{RandomNumberGenerator.GetInt32(64, 250)}.{RandomNumberGenerator.GetInt32(256)}";
    readonly ConcurrentDictionary<int, ChildProcess> _running = [];
    readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    int _starts;

    public Machines(string folder, Dictionary<string, string> environment, string domain)
    {
        (_folder, Environment, _domain) = (folder, environment, domain);
        RefreshDns();
        var program = Directory.CreateDirectory(Path.Combine(folder, "app")).FullName;
        foreach (var file in Directory.GetFiles(Built("tests/fixtures", "Deployed")))
            File.Copy(file, Path.Combine(program, Path.GetFileName(file)));
        CompiledAhead.Into(program);
    }

    /// <summary>For the next start of any host.</summary>
    public Dictionary<string, string> Environment { get; }

    /// <summary>What is /var/backups/orders on each host.</summary>
    public string Backups => Directory.CreateDirectory(Path.Combine(_folder, "backups")).FullName;

    /// <summary>What is <see cref="SecretFolder"/> on each host.</summary>
    public string Secrets => Directory.CreateDirectory(Path.Combine(_folder, "secret")).FullName;

    public IEnumerable<int> Running => _running.Keys;

    public OutputLog LogOf(int host) => _running[host].Errors;

    /// <summary>Pods with the manifest's environment, and the secret of the manual.</summary>
    public static async Task<Machines> OfStatefulSet(string folder)
    {
        var pods = new Machines(folder, DeployFiles.OfStatefulSet(), ".nodes.orders.svc");
        await pods.CreateSecret();
        return pods;
    }

    /// <summary>Runs the manual's command, and gives its file to all hosts.</summary>
    public Task CreateSecret() => Bash.Succeeds(Secrets, new ManualPage("docs/deployment.md")["secret"]);

    /// <summary>Gives a stopped host a new address. Its name resolves to the old one, which is returned.</summary>
    public string Move(int host)
    {
        var old = AddressOf(host);
        _moves[host]++;
        return old;
    }

    public void RefreshDns() => File.WriteAllLines(Path.Combine(_folder, "hosts"), Enumerable.Range(0, Count)
        .Select(host => $"{AddressOf(host)} orders-{host}{_domain}").Prepend("127.0.0.1 localhost"));

    public void Start(params int[] hosts)
    {
        foreach (var host in hosts)
        {
            var log = new OutputLog(Path.Combine(_folder, $"start-{++_starts}-orders-{host}.log"));
            _running[host] = ChildProcess.Start(On(host, "dotnet", "Deployed.dll"), log, onOutput: log.Add);
        }
    }

    /// <summary>As an orchestrator does, and it must exit cleanly.</summary>
    public async Task Stop(int host)
    {
        _running.Remove(host, out var process).ShouldBeTrue();
        process.Terminate();
        (await process.Exited.WaitAsync(ClusterTest.Patience)).ShouldBe(0);
        await process.DisposeAsync();
    }

    public async Task Kill(int host)
    {
        if (_running.Remove(host, out var process)) await process.DisposeAsync();
    }

    public async Task LoseVolume(int host)
    {
        await Kill(host);
        Directory.Delete(VolumeOf(host), recursive: true);
    }

    public async Task WhenReady(params int[] hosts)
    {
        foreach (var host in hosts) await When(host, "ready", "Healthy");
    }

    public Task When(int host, string path, string answer) =>
        Eventually.Holds($"{answer} at /{path} of orders-{host}", () => Ask(host, HttpMethod.Get, path),
            said => said == answer, 2 * ClusterTest.Patience);

    /// <summary>The body of the answer; null without one.</summary>
    public async Task<string?> Ask(int host, HttpMethod method, string path)
    {
        try
        {
            using var request = new HttpRequestMessage(method, $"http://{AddressOf(host)}:8080/{path}");
            using var answer = await _http.SendAsync(request);
            return await answer.Content.ReadAsStringAsync();
        }
        catch (HttpRequestException)
        {
            return null;
        }
    }

    /// <summary>Runs <c>akkaraft</c> beside the service, as <c>kubectl exec</c> does.</summary>
    public Task<HashmapRun> Tool(int host, params string[] arguments) => Run(host, ["dotnet", ToolFile, .. arguments]);

    /// <summary>Runs commands of the manual beside the service, and returns their output.</summary>
    public async Task<string> Succeeds(int host, string commands)
    {
        var run = await Run(host, ["bash", "-ec", $"akkaraft() {{ dotnet '{ToolFile}' \"$@\"; }}\n"
            + commands.Replace("Service.dll", "Deployed.dll", StringComparison.Ordinal)]);
        run.ExitCode.ShouldBe(0, $"{commands}\n{run}");
        return run.Output;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values) await process.DisposeAsync();
        _http.Dispose();
    }

    static string ToolFile => Path.Combine(Built("src", "AkkaRaft.Tool"), "AkkaRaft.Tool.dll");

    async Task<HashmapRun> Run(int host, string[] command)
    {
        await using var process = ChildProcess.Start(On(host, command));
        var exitCode = await process.Exited.WaitAsync(2 * ClusterTest.Patience);
        return new HashmapRun(exitCode, string.Join('\n', process.Output.Lines), process.Errors.Lines);
    }

    static string Built(string top, string project) =>
        RepositoryRoot.PathOf(top, project, "bin", ReadmeUser.Configuration, "net11.0");

    string AddressOf(int host) => $"{_network}.{host + 10 + (Count * _moves[host])}";

    string VolumeOf(int host) => Directory.CreateDirectory(Path.Combine(_folder, $"volume-{host}")).FullName;

    ProcessStartInfo On(int host, params string[] program)
    {
        var script = $"""
            hostname orders-{host}
            # A private /etc, in which the mount point can be created.
            mount -t tmpfs none /var/backups && mkdir /var/backups/upper /var/backups/work
            mount -t overlay none -o lowerdir=/etc,upperdir=/var/backups/upper,workdir=/var/backups/work /etc
            mkdir -p {SecretFolder} && mount --bind '{Secrets}' {SecretFolder}
            touch /etc/hosts && mount --bind '{_folder}/hosts' /etc/hosts
            for top in /var/lib /var/backups; do mount -t tmpfs none $top; mkdir $top/orders; done
            mount --bind '{VolumeOf(host)}' /var/lib/orders
            mount --bind '{Backups}' /var/backups/orders
            exec "$@"
            """;
        var start = new ProcessStartInfo("unshare", ["--uts", "--mount", "sh", "-ec", script, "sh", .. program])
        {
            WorkingDirectory = Path.Combine(_folder, "app"),
        };
        foreach (var (name, value) in Environment)
            start.Environment[name] = value == DeployFiles.AnyAddress ? AddressOf(host) : value;
        start.Environment["ASPNETCORE_URLS"] = string.Join(';',
            Environment["ASPNETCORE_HTTP_PORTS"].Split(';').Select(port => $"http://{AddressOf(host)}:{port}"));
        return start;
    }
}

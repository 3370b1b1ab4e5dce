namespace AkkaRaft.Build;

/// <summary>What this machine has. The build installs what is missing; tests that still lack it are skipped.</summary>
/// <param name="root">The repository's root folder.</param>
public sealed class Prerequisites(string root)
{
    // Bits of CapEff. In a container root has only some capabilities.
    const int NetAdmin = 12, SysPtrace = 19, SysAdmin = 21;

    /// <summary>Where the build installs programs that are not Debian packages.</summary>
    public string Tools { get; } = Path.Combine(root, "artifacts", "tools");

    /// <summary>A tar file of a minimal Debian with systemd, which stands in for hosts and base images.</summary>
    public string DebianRoot => Path.Combine(Tools, "debian.tar");

    /// <summary>The folder with the programs of <see cref="Needs.Kubernetes"/>.</summary>
    public string KubernetesFolder => Path.Combine(Tools, "conda", "kubernetes", "bin");

    /// <summary>The npm project of <see cref="Needs.Azurite"/>. Its 400 packages stay apart from the others.</summary>
    public string AzuriteFolder => Path.Combine(Tools, "azurite");

    /// <summary>The script of Azurite's blob service.</summary>
    public string Azurite => Path.Combine(AzuriteFolder, "node_modules", "azurite", "dist", "src", "blob", "main.js");

    /// <summary>The folder with <c>initdb</c> and <c>pg_ctl</c>, or null.</summary>
    public static string? PostgreSqlFolder => Path.GetDirectoryName(Programs.Find("initdb",
        (Directory.Exists("/usr/lib/postgresql") ? Directory.GetDirectories("/usr/lib/postgresql") : [])
            .OrderDescending(StringComparer.Ordinal).Select(version => Path.Combine(version, "bin"))));

    /// <summary>The browser's program, or null.</summary>
    public static string? Browser => Environment.GetEnvironmentVariable("AKKARAFT_CHROMIUM") is { Length: > 0 } named
        ? named
        : ((string[])["chromium", "chromium-browser", "google-chrome", "chrome"])
            .Select(name => Programs.Find(name)).FirstOrDefault(path => path is not null);

    /// <summary>The full path of a program that the build or the user has installed, or null.</summary>
    public string? Find(string program) =>
        Programs.Find(program, Tools, Path.Combine(Tools, "conda", program, "bin"), "/usr/sbin");

    /// <summary>Describes the needs that are not met; null if all are.</summary>
    public string? Missing(Needs needs) =>
        Each(needs).Select(Check).Where(need => !need.IsMet).Select(need => need.What).ToList() is [_, ..] missing
            ? $"needs {string.Join("; ", missing)}"
            : null;

    internal static IEnumerable<Needs> Each(Needs needs) =>
        Enum.GetValues<Needs>().Where(need => need != Needs.None && needs.HasFlag(need));

    (bool IsMet, string What) Check(Needs need) => need switch
    {
        Needs.Linux => (OperatingSystem.IsLinux(), "Linux"),
        Needs.Shell => (!OperatingSystem.IsWindows() && Has("bash", "tar"), "a Unix system with bash and tar"),
        Needs.Git => (Has("git") && Path.Exists(Path.Combine(root, ".git")), "git, and a clone of the repository"),
        Needs.History => (Check(Needs.Git).IsMet && HasLastRelease(),
            "git, and a clone with the full history"),
        Needs.Mounts => (May(SysAdmin), "root on Linux, with CAP_SYS_ADMIN"),
        Needs.Networks => (May(SysAdmin) && May(NetAdmin), "root on Linux, with CAP_SYS_ADMIN and CAP_NET_ADMIN"),
        Needs.DiskImages => (May(SysAdmin) && File.Exists("/dev/loop-control") && Has("mkfs.ext4"),
            "root on Linux, with CAP_SYS_ADMIN, loop devices and mkfs.ext4"),
        Needs.IpRoute => (Has("ip", "tc", "ss"), "iproute2"),
        Needs.Strace when !Has("strace") => (false, "strace"),
        Needs.Strace => (May(SysPtrace) || Text("/proc/sys/kernel/yama/ptrace_scope") is ['0', ..] or "",
            "the right to attach strace: root, or kernel.yama.ptrace_scope = 0"),
        Needs.PostgreSql => (!OperatingSystem.IsWindows() && PostgreSqlFolder is not null,
            "PostgreSQL 15 or later (initdb and pg_ctl) on a Unix system"),
        Needs.Chromium => (Browser is not null, "Chromium, on the path or named by AKKARAFT_CHROMIUM"),
        Needs.NpmValidators => (Has("node") && Directory.Exists(Path.Combine(Tools, "node_modules", "yaml")),
            "Node.js and npm"),
        Needs.Azurite => (Has("node") && File.Exists(Azurite), "Node.js, and npm to install Azurite"),
        Needs.Aspire => Program("aspire"),
        Needs.Promtool => Program("promtool"),
        Needs.Compose => Program("docker-compose"),
        Needs.Systemd => Program("systemd-analyze"),
        Needs.OpenSsl => Program("openssl"),
        Needs.Curl => Program("curl"),
        Needs.Wine => Program("wine"),
        Needs.PowerShell => Program("pwsh"),
        Needs.Actionlint => Program("actionlint"),
        Needs.Etcd => Program("etcd"),
        Needs.SeaweedFs => (Has("weed"), "SeaweedFS (weed), or micromamba to install it"),
        Needs.Spin => (Has("spin", "gcc", "sh"), "Spin (spin) and gcc"),
        Needs.Containers => (Has("buildah") && File.Exists(DebianRoot) && Text("/proc/mounts").Contains(" cgroup2 rw"),
            "buildah, a root file system from mmdebstrap, and a writable cgroup2 tree"),
        Needs.Kubernetes => (File.Exists(Path.Combine(KubernetesFolder, "kube-apiserver")),
            "micromamba, to install Kubernetes"),
        Needs.DocFx => Program("docfx"),
        Needs.Nats => Program("nats-server"),
        Needs.Nginx => (!OperatingSystem.IsWindows() && Has("nginx"), "nginx on a Unix system"),
        _ => throw new ArgumentOutOfRangeException(nameof(need), need, null),
    };

    bool HasLastRelease()
    {
        using var git = System.Diagnostics.Process.Start("git", ["-C", root, "cat-file", "-e", LastRelease.Commit]);
        git.WaitForExit();
        return git.ExitCode == 0;
    }

    (bool, string) Program(string name) => (Has(name), name);

    bool Has(params string[] programs) => programs.All(program => Find(program) is not null);

    static bool May(int capability) => Text("/proc/self/status").Split('\n').Any(line =>
        line.Split('\t') is ["CapEff:", var bits]
        && (ulong.Parse(bits, NumberStyles.HexNumber, CultureInfo.InvariantCulture) & (1UL << capability)) != 0);

    static string Text(string file) => File.Exists(file) ? File.ReadAllText(file) : "";
}

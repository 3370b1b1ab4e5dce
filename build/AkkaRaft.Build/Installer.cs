namespace AkkaRaft.Build;

/// <summary>Installs missing prerequisites where this user may, and logs each installation.</summary>
internal sealed class Installer(Shell shell)
{
    bool _hasPackageLists;

    public Prerequisites Machine { get; } = new(Environment.CurrentDirectory);

    /// <summary>Never fails: what is still missing afterwards is reported by the tests or the benchmark.</summary>
    public async Task Provide(Needs needs)
    {
        foreach (var need in Prerequisites.Each(needs).Where(need => Machine.Missing(need) is not null))
        {
            await (need switch
            {
                Needs.IpRoute => Debian(["iproute2"]),
                Needs.Strace when Machine.Find("strace") is null => Debian(["strace"]),
                Needs.DiskImages when Machine.Find("mkfs.ext4") is null => Debian(["e2fsprogs"]),
                Needs.PostgreSql => Debian(["postgresql"]),
                Needs.Chromium => Debian(["chromium"]),
                Needs.Promtool => Debian(["prometheus"], service: "prometheus"),
                Needs.Compose => Debian(["docker-compose"]),
                Needs.Systemd => Debian(["systemd"]),
                Needs.OpenSsl => Debian(["openssl"]),
                Needs.Curl => Debian(["curl"]),
                Needs.Spin => Debian(["spin", "gcc", "libc6-dev"]),
                Needs.Wine => Debian(["wine", "wine64"]),
                Needs.Etcd => Debian(["etcd-server"], service: "etcd"),
                Needs.Nats => Debian(["nats-server"], service: "nats-server"),
                Needs.Nginx => Debian(["nginx"], service: "nginx"),
                Needs.NpmValidators =>
                    Npm(Machine.Tools, "kubernetes-models@5.1.0", "dockerfile-utils@0.16.3", "yaml@2.9.1"),
                Needs.Azurite => Npm(Machine.AzuriteFolder, "azurite@3.37.0"),
                Needs.PowerShell => IntoTools("PowerShell", "dotnet",
                    "tool", "install", "PowerShell", "--version", "7.6.10", "--tool-path", Machine.Tools),
                Needs.DocFx => IntoTools("DocFX", "dotnet",
                    "tool", "install", "docfx", "--version", "2.81.0", "--tool-path", Machine.Tools),
                Needs.Aspire => IntoTools("the Aspire CLI", "dotnet",
                    "tool", "install", "Aspire.Cli", "--version", "17.0.0", "--tool-path", Machine.Tools),
                Needs.Actionlint => CondaForge("actionlint", "actionlint"),
                Needs.SeaweedFs => CondaForge("weed", "seaweedfs"),
                Needs.Containers => Containers(),
                // A version that ignores minReadySeconds for parallel pods, which the manifest must cope with.
                Needs.Kubernetes =>
                    CondaForge("kubernetes", "kubernetes-server=1.33.4", "kubernetes-client=1.33.4", "etcd"),
                _ => Task.CompletedTask,
            });
        }
    }

    async Task Npm(string folder, params string[] packages)
    {
        if (Programs.Find("npm") is null) await Debian(["npm"]);
        await IntoTools(string.Join(", ", packages), "npm",
        [
            "install", "--prefix", folder, "--ignore-scripts", "--no-audit", "--no-fund", "--loglevel=error",
            .. packages,
        ]);
    }

    async Task Containers()
    {
        if (Machine.Missing(Needs.Mounts) is not null) return;
        if (Machine.Find("buildah") is null) await Debian(["buildah"]);
        if (File.Exists(Machine.DebianRoot)) return;
        if (Machine.Find("mmdebstrap") is null) await Debian(["mmdebstrap", "debian-archive-keyring"]);
        Directory.CreateDirectory(Machine.Tools);
        // In a mount namespace, so that an interrupted run leaves no mounts behind.
        await IntoTools("a Debian root file system", "unshare", "--mount", "sh", "-ec", """
            mmdebstrap --variant=apt --include=systemd,sudo,ca-certificates,libicu72 --format=tar bookworm "$0.partial"
            mv "$0.partial" "$0"
            """, Machine.DebianRoot);
    }

    Task CondaForge(string folder, params string[] packages) => IntoTools(string.Join(", ", packages), "micromamba",
    [
        "create", "--yes", "--quiet", "--prefix", Path.Combine(Machine.Tools, "conda", folder),
        "--channel", "conda-forge", .. packages,
    ]);

    async Task IntoTools(string what, string installer, params string[] arguments)
    {
        if (Programs.Find(installer) is null) return;
        Log.Note($"installing {what} into artifacts/tools");
        if (await shell.Run(installer, arguments, Console.Error) != 0) Log.Note($"{what} could not be installed");
    }

    async Task Debian(string[] packages, string? service = null)
    {
        if (!Environment.IsPrivilegedProcess || Programs.Find("apt-get") is null) return;
        Log.Note($"installing the Debian package {packages[0]}");
        _hasPackageLists = _hasPackageLists || await shell.Run("apt-get", ["update", "-q"], Console.Error) == 0;
        if (await shell.Run("apt-get", ["install", "-qy", "--no-install-recommends", .. packages], Console.Error,
            variables: ("DEBIAN_FRONTEND", "noninteractive")) != 0)
        {
            Log.Note($"{packages[0]} could not be installed");
        }
        else if (service is not null && !await Succeeds("systemctl", "disable", "--now", service))
        {
            // The package has started a server, which would only take ports and CPU.
            await Succeeds("service", service, "stop");
        }
    }

    async Task<bool> Succeeds(string program, params string[] arguments) =>
        Programs.Find(program) is not null && await shell.Run(program, arguments, TextWriter.Null) == 0;
}

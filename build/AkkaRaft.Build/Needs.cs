namespace AkkaRaft.Build;

/// <summary>What a test or a benchmark needs besides the .NET SDK. <see cref="Prerequisites"/> defines each.</summary>
[Flags]
public enum Needs
{
    /// <summary>Only the SDK.</summary>
    None = 0,

    /// <summary>Linux itself: <c>/proc</c>, <c>/dev/full</c>, its error numbers.</summary>
    Linux = 1 << 0,

    /// <summary>bash and the usual Unix programs.</summary>
    Shell = 1 << 1,

    /// <summary>git, and a clone of the repository.</summary>
    Git = 1 << 2,

    /// <summary>A clone with the released commits.</summary>
    History = 1 << 3,

    /// <summary>The right to mount file systems and to create namespaces.</summary>
    Mounts = 1 << 4,

    /// <summary>The right to create networks.</summary>
    Networks = 1 << 5,

    /// <summary><c>ip</c>, <c>tc</c> and <c>ss</c>.</summary>
    IpRoute = 1 << 6,

    /// <summary>strace, and the right to attach it.</summary>
    Strace = 1 << 7,

    /// <summary>The programs of a PostgreSQL server.</summary>
    PostgreSql = 1 << 8,

    /// <summary>A browser.</summary>
    Chromium = 1 << 9,

    /// <summary>The tester of Prometheus rules.</summary>
    Promtool = 1 << 10,

    /// <summary>The validator of compose files.</summary>
    Compose = 1 << 11,

    /// <summary>The validator of unit files.</summary>
    Systemd = 1 << 12,

    /// <summary>Node.js, and the validators of manifests and Dockerfiles.</summary>
    NpmValidators = 1 << 13,

    /// <summary>The command <c>openssl</c>.</summary>
    OpenSsl = 1 << 14,

    /// <summary>The command <c>curl</c>.</summary>
    Curl = 1 << 15,

    /// <summary>Wine, to run Windows programs.</summary>
    Wine = 1 << 16,

    /// <summary>The command <c>pwsh</c>.</summary>
    PowerShell = 1 << 17,

    /// <summary>The linter of GitHub workflows.</summary>
    Actionlint = 1 << 18,

    /// <summary>An etcd server.</summary>
    Etcd = 1 << 19,

    /// <summary>A NATS server.</summary>
    Nats = 1 << 20,

    /// <summary><c>mkfs.ext4</c>, and the right to mount its images.</summary>
    DiskImages = 1 << 21,

    /// <summary>SeaweedFS, as an S3 server.</summary>
    SeaweedFs = 1 << 22,

    /// <summary>The model checker Spin, and the C compiler that it uses.</summary>
    Spin = 1 << 23,

    /// <summary>buildah, a Debian root file system with systemd, and a cgroup2 tree.</summary>
    Containers = 1 << 24,

    /// <summary>The API server and the controllers of Kubernetes, with etcd and <c>kubectl</c>.</summary>
    Kubernetes = 1 << 25,

    /// <summary>DocFX. A test run builds the manual's site with it first.</summary>
    DocFx = 1 << 26,

    /// <summary>Node.js, and Azurite as a server for Azure Blob Storage.</summary>
    Azurite = 1 << 27,

    /// <summary>The command <c>aspire</c>, which contains Aspire's orchestrator.</summary>
    Aspire = 1 << 28,

    /// <summary>nginx, as a reverse proxy.</summary>
    Nginx = 1 << 29,
}

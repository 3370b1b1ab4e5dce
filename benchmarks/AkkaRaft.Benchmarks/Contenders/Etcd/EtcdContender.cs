namespace AkkaRaft.Benchmarks.Contenders.Etcd;

/// <summary>
/// Debian's package. Milliseconds; null for etcd's defaults, 100 and 1000. An election timeout is at least five
/// heartbeats.
/// </summary>
internal sealed class EtcdContender(int? heartbeat = null, int? electionTimeout = null) : IContender
{
    static readonly Lazy<string?> s_program = new(() => ServerProcess.Find("etcd"));
    // Its first line is "etcd Version: 3.4.23".
    static readonly Lazy<string> s_version = new(() => ServerProcess.Version(s_program.Value!));

    public DelayRelay? Relay { get; init; }

    public string Name => "etcd";

    public string Title => s_program.Value is null ? "etcd" : $"etcd {s_version.Value}";

    public string Durability => "synced (fdatasync) to the WAL on a majority, and applied by the responding node";

    public Task<string?> WhyMissing() => Task.FromResult(s_program.Value is null
        ? "there is no program etcd in the PATH and no /usr/bin/etcd. Debian's package etcd-server has it: apt-get install --no-install-recommends etcd-server"
        : null);

    public async Task<IContenderCluster> Start(string folder, int nodes)
    {
        List<string> timing = [];
        if (heartbeat is { } interval) timing.Add($"--heartbeat-interval={interval}");
        if (electionTimeout is { } timeout) timing.Add($"--election-timeout={timeout}");
        return await EtcdCluster.Start(s_program.Value!, folder, nodes, timing, Relay);
    }

    public Task<IStoreClient> Connect(string endpoints) =>
        Task.FromResult<IStoreClient>(new EtcdStoreClient(endpoints));
}

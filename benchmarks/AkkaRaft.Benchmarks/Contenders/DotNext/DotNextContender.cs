using AkkaRaft.Benchmarks.Contenders.Libraries;

namespace AkkaRaft.Benchmarks.Contenders.DotNext;

/// <summary>DotNext.Net.Cluster with a small protocol of ours for clients, since it has none.</summary>
/// <param name="followersFlush">Uses <see cref="FlushedLog"/>: FlushInterval has no effect in 6.12.</param>
/// <param name="lowerElectionTimeout">Milliseconds; heartbeats come in half of it. As etcd's: with its default, 150,
/// leaders changed whenever the disk was slow for a moment, which would count against its throughput.</param>
/// <param name="upperElectionTimeout">Milliseconds. Its default is 300.</param>
internal sealed class DotNextContender(bool followersFlush, int lowerElectionTimeout = 1000,
    int upperElectionTimeout = 2000) : IContender
{
    public bool FollowersFlush => followersFlush;

    public DelayRelay? Relay { get; init; }

    public string Name => followersFlush ? "dotnext-sync" : "dotnext";

    public string Title => followersFlush ? $"dotNext {Version}, followers flush" : $"dotNext {Version}";

    public string Durability => followersFlush
        ? "synced (O_SYNC) to the log on a majority, and applied by the leader. Followers are modified to flush before "
            + "they acknowledge, which matches AkkaRaft's guarantee"
        : "flushed (msync) on the leader, in the memory-mapped logs of a majority, and applied by the leader. "
            + "Followers acknowledge before they flush, regardless of FlushInterval and FlushOnCommit, so a write "
            + "survives kill -9 but not a power failure";

    static string Version => typeof(global::DotNext.Net.Cluster.Consensus.Raft.RaftCluster).Assembly.GetName()
        .Version!.ToString(3);

    public Task<string?> WhyMissing() => Task.FromResult<string?>(null);

    public async Task<IContenderCluster> Start(string folder, int nodes) => await LibraryCluster.Start(folder, nodes,
        Relay, DotNextNodeProgram.Command, $"{followersFlush}", $"{lowerElectionTimeout}", $"{upperElectionTimeout}");

    public Task<IStoreClient> Connect(string endpoints) => Task.FromResult<IStoreClient>(new ValueClient(endpoints));
}

using AkkaRaft.Benchmarks.Contenders.Libraries;

namespace AkkaRaft.Benchmarks.Contenders.Kommander;

/// <summary>One partition of Kommander, with a small protocol of ours for clients, since it has none.</summary>
internal sealed class KommanderContender : IContender
{
    public DelayRelay? Relay { get; init; }

    public string Name => "kommander";

    public string Title => $"Kommander {typeof(global::Kommander.RaftManager).Assembly.GetName().Version!.ToString(3)}";

    public string Durability => "synced (fdatasync) to the RocksDB WAL on a majority, but not always applied yet. Its "
        + "server in this benchmark batches waiting writes with ReplicateEntries. Reads rely on clocks: "
        + "the leader reuses a confirmation of its leadership for a heartbeat interval";

    public bool ReadsByLease => true;

    public Task<string?> WhyMissing() => Task.FromResult<string?>(null);

    public async Task<IContenderCluster> Start(string folder, int nodes) =>
        await LibraryCluster.Start(folder, nodes, Relay, KommanderNodeProgram.Command);

    public Task<IStoreClient> Connect(string endpoints) => Task.FromResult<IStoreClient>(new ValueClient(endpoints));
}

namespace AkkaRaft.Benchmarks.Contenders.Nats;

/// <summary>
/// Debian's package: a JetStream stream of three replicas that keeps the last message of each subject, as its key-value
/// store does.
/// </summary>
internal sealed class NatsContender : IContender
{
    static readonly Lazy<string?> s_program = new(() => ServerProcess.Find("nats-server"));

    // It prints only "nats-server: v2.9.10".
    static readonly Lazy<string> s_version = new(() => ServerProcess.Version(s_program.Value!));

    public string Name => "nats";

    public string Title => s_program.Value is null ? "NATS JetStream" : $"NATS JetStream {s_version.Value}";

    public string Durability =>
        "in the page cache of a majority. Files are synced every two minutes (not configurable in 2.9), so a write "
        + "survives kill -9 but not a power failure. Reads are not linearizable: the stream leader does not confirm "
        + "its leadership";

    public Task<string?> WhyMissing() => Task.FromResult(s_program.Value is null
        ? "there is no program nats-server in the PATH, /usr/bin or /usr/sbin. Debian's package nats-server has it: apt-get install --no-install-recommends nats-server"
        : null);

    public async Task<IContenderCluster> Start(string folder, int nodes) =>
        await NatsCluster.Start(s_program.Value!, folder, nodes);

    public Task<IStoreClient> Connect(string endpoints) =>
        Task.FromResult<IStoreClient>(new NatsStoreClient(endpoints));
}

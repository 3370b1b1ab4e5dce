using System.Runtime.CompilerServices;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Archive;

/// <summary>
/// A store that all nodes share. Its calls are slow or fail, and it has outages. A write may take effect although it
/// fails, or after its process has crashed. A listing is read in pages, between which the files change.
/// <see cref="StoreFaults"/> also makes it lose files, and list them late.
/// </summary>
internal sealed class SimulatedStore(SimulatedWorld world)
{
    const int PageNames = 16;

    readonly SortedDictionary<string, StoredFile> _files = new(StringComparer.Ordinal);
    readonly SimulationRandom _random = world.Random.For("backup store");

    /// <summary>The end of the current outage.</summary>
    public TimeSpan DownUntil { get; set; }

    public bool HasFaults { get; set; } = true;

    /// <summary>How long listings omit the files that are written from now on.</summary>
    public TimeSpan ListingDelay { get; set; }

    /// <summary>Whether it confirms writes without storing them.</summary>
    public bool DiscardsWrites { get; set; }

    /// <summary>Called for each write that takes effect, with the writer.</summary>
    public Action<SimulatedHost?, string>? OnWritten { get; set; }

    public IReadOnlyList<string> Names => [.. _files.Keys];

    IEnumerable<string> Listed => _files.Where(file => file.Value.ListedAt <= world.Now).Select(file => file.Key);

    public byte[] ContentOf(string name) =>
        _files.GetValueOrDefault(name)?.Bytes ?? throw new FileNotFoundException(name);

    public void Remove(string name) => _files.Remove(name);

    /// <summary>The store as a node's process sees it; for null, without delays and faults.</summary>
    public IBackupStore SeenBy(SimulatedHost? host) => new Client(this, host);

    void Add(SimulatedHost? host, string name, byte[] bytes)
    {
        if (DiscardsWrites) return;
        _files[name] = new StoredFile(bytes, _files.GetValueOrDefault(name)?.ListedAt ?? world.Now + ListingDelay);
        OnWritten?.Invoke(host, name);
    }

    Task Call(SimulatedHost? host, Action effect, CancellationToken cancellation)
    {
        if (host is not null) return CallRemotely(host, effect, cancellation);
        effect();
        return Task.CompletedTask;
    }

    async Task CallRemotely(SimulatedHost host, Action effect, CancellationToken cancellation)
    {
        var isFaulty = HasFaults && !world.AreFaultsOver;
        if (isFaulty && _random.Chance(0.004)) DownUntil = world.Now + _random.Between(TimeSpan.Zero, 5.Seconds());
        var delay = _random.Between(1.Milliseconds(), (isFaulty && _random.Chance(0.02) ? 2000 : 20).Milliseconds());
        var fails = world.Now < DownUntil || (isFaulty && _random.Chance(0.03));
        var answered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (!fails || (world.Now >= DownUntil && _random.Chance(0.5))) world.Kernel.After(delay, 0, null, effect);
        world.Kernel.After(delay + 1.Milliseconds(), host.Key, host, answered.SetResult);
        await answered.Task.NoContext();
        cancellation.ThrowIfCancellationRequested();
        if (fails) throw new IOException("The simulated store has failed.");
    }

    sealed record StoredFile(byte[] Bytes, TimeSpan ListedAt);

    sealed class Client(SimulatedStore store, SimulatedHost? host) : IBackupStore
    {
        public string Location => "the simulated store";

        public async IAsyncEnumerable<string> List(string prefix, string after,
            [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            for (var hasMore = true; hasMore;)
            {
                await store.Call(host, () => { }, cancellationToken).NoContext();
                List<string> page = [.. store.Listed
                    .Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
                    .Select(name => name.IndexOf('/', prefix.Length) is >= 0 and var end ? name[..(end + 1)] : name)
                    .Where(name => string.CompareOrdinal(name, after) > 0).Distinct().Take(PageNames)];
                foreach (var name in page) yield return after = name;
                hasMore = page.Count == PageNames;
            }
        }

        public async Task Write(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
        {
            using var content = new MemoryStream();
            await write(content).NoContext();
            var bytes = content.ToArray();
            await store.Call(host, () => store.Add(host, name, bytes), cancellationToken).NoContext();
        }

        public async Task<Stream> Read(string name, CancellationToken cancellationToken)
        {
            await store.Call(host, () => { }, cancellationToken).NoContext();
            return new MemoryStream(store.ContentOf(name));
        }

        public Task Delete(string name, CancellationToken cancellationToken) =>
            store.Call(host, () => store.Remove(name), cancellationToken);
    }
}

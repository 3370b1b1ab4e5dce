using System.Runtime.CompilerServices;
using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Kernel;

namespace AkkaRaft.TestKit.Archive;

/// <summary>
/// A store that all nodes share. Its calls are slow or fail, and it has outages. A write may take effect although it
/// fails, or after its process has crashed. A listing is read in pages, between which the files change.
/// </summary>
internal sealed class SimulatedStore(SimulatedWorld world)
{
    const int PageNames = 16;

    readonly SortedDictionary<string, byte[]> _files = new(StringComparer.Ordinal);
    readonly SimulationRandom _random = world.Random.For("backup store");

    /// <summary>The end of the current outage.</summary>
    public TimeSpan DownUntil { get; set; }

    public bool HasFaults { get; set; } = true;

    /// <summary>The store as a node's process sees it; for null, without delays and faults.</summary>
    public IBackupStore SeenBy(SimulatedHost? host) => new Client(this, host);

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

    sealed class Client(SimulatedStore store, SimulatedHost? host) : IBackupStore
    {
        public string Location => "the simulated store";

        public async IAsyncEnumerable<string> List(string prefix, string after,
            [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            for (var hasMore = true; hasMore;)
            {
                await store.Call(host, () => { }, cancellationToken).NoContext();
                List<string> page = [.. store._files.Keys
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
            await store.Call(host, () => store._files[name] = bytes, cancellationToken).NoContext();
        }

        public async Task<Stream> Read(string name, CancellationToken cancellationToken)
        {
            await store.Call(host, () => { }, cancellationToken).NoContext();
            return new MemoryStream(store._files.GetValueOrDefault(name) ?? throw new FileNotFoundException(name));
        }

        public Task Delete(string name, CancellationToken cancellationToken) =>
            store.Call(host, () => store._files.Remove(name), cancellationToken);
    }
}

using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using AkkaRaft.Benchmarks.Load;
using AkkaRaft.Coordination;

namespace AkkaRaft.Benchmarks.Contenders.Raft;

/// <summary>AkkaRaft.Coordination with its defaults.</summary>
internal sealed class CoordinationClient(RaftClient client, ActorSystem system)
    : RaftStoreClient(client, system), ICoordinator
{
    public const string Machine = "coordination";

    static readonly string[] Keys = [.. Enumerable.Range(0, LoadRequest.Keys).Select(key => $"key-{key:000}")];

    readonly KeyValueStore _store = new(client);

    public override Task Write(int key, ReadOnlyMemory<byte> value) => _store.Put(Keys[key], value);

    public override Task Read(int key) => _store.Get(Keys[key]);

    [SuppressMessage("Reliability", "CA2000", Justification = "It ends with the client.")]
    public Task<Func<Task>> NewOwner()
    {
        var locks = new RaftLocks(Raft);
        return Task.FromResult<Func<Task>>(async () => await (await locks.Acquire("lock")).DisposeAsync());
    }

    public async Task Watch(int key, Action<ReadOnlyMemory<byte>> onValue)
    {
        var revision = (await _store.Prefix(Keys[key])).Revision;
        _ = Task.Run(async () =>
        {
            await foreach (var changes in _store.Watch(Keys[key], revision)) onValue(changes.Changes[0].Entry!.Value);
        });
    }
}

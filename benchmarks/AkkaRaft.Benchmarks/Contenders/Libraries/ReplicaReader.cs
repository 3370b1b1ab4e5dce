namespace AkkaRaft.Benchmarks.Contenders.Libraries;

/// <summary>Linearizable reads in a replica's own process. They decode nothing, and copy nothing.</summary>
internal sealed class ReplicaReader(IReplica replica) : IStoreClient
{
    public Task Write(int key, ReadOnlyMemory<byte> value) =>
        throw new NotSupportedException("Writes need a client that finds the leader.");

    public async Task Read(int key)
    {
        await replica.ReadBarrier();
        if (replica.Values[key].Length == 0) throw new KeyNotFoundException($"The key {key} was not written.");
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}

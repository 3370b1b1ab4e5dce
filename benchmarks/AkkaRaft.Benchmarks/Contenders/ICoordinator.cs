namespace AkkaRaft.Benchmarks.Contenders;

/// <summary>A store that also has locks and watches.</summary>
internal interface ICoordinator
{
    /// <summary>An owner with its own lease. Each call of the result acquires and releases one lock.</summary>
    Task<Func<Task>> NewOwner();

    /// <summary>Watches a key from now on, until the client is disposed.</summary>
    Task Watch(int key, Action<ReadOnlyMemory<byte>> onValue);
}

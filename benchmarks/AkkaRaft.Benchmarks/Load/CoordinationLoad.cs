using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using AkkaRaft.Benchmarks.Contenders;

namespace AkkaRaft.Benchmarks.Load;

/// <summary>The operations on locks and watches. Owners and watchers stay from one load to the next.</summary>
internal sealed class CoordinationLoad
{
    const int Watchers = 100;

    static readonly ConditionalWeakTable<IStoreClient, CoordinationLoad> OfStore = [];

    readonly IStoreClient _store;
    readonly ConcurrentQueue<Func<Task>> _idleOwners = [];
    readonly ConcurrentDictionary<long, Delivery> _deliveries = [];
    readonly Lazy<Task> _watching;
    long _lastPut;

    CoordinationLoad(IStoreClient store) => (_store, _watching) = (store, new(() =>
        Task.WhenAll(Enumerable.Range(0, Watchers).Select(_ => ((ICoordinator)store).Watch(0, OnValue)))));

    public static CoordinationLoad Of(IStoreClient store) => OfStore.GetValue(store, key => new CoordinationLoad(key));

    public async Task HandOver()
    {
        if (!_idleOwners.TryDequeue(out var owner)) owner = await ((ICoordinator)_store).NewOwner();
        await owner();
        _idleOwners.Enqueue(owner);
    }

    /// <summary>Completes when a put is acknowledged, and the last watcher has its value.</summary>
    public async Task Notify()
    {
        await _watching.Value;
        var (number, value) = (Interlocked.Increment(ref _lastPut), new byte[LoadRequest.ValueBytes]);
        BitConverter.TryWriteBytes(value, number);
        var delivery = _deliveries[number] = new Delivery();
        await _store.Write(0, value);
        await delivery.Task.WaitAsync(TimeSpan.FromSeconds(20));
        _deliveries.TryRemove(number, out _);
    }

    void OnValue(ReadOnlyMemory<byte> value) =>
        _deliveries.GetValueOrDefault(BitConverter.ToInt64(value.Span))?.Count();

    sealed class Delivery() : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        int _seen;

        public void Count()
        {
            if (Interlocked.Increment(ref _seen) == Watchers) SetResult();
        }
    }
}

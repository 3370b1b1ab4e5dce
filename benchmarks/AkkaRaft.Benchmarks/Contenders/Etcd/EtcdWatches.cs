using System.Collections.Concurrent;
using AkkaRaft.Benchmarks.Contenders.Etcd.Proto;
using Google.Protobuf;
using Grpc.Core;

namespace AkkaRaft.Benchmarks.Contenders.Etcd;

/// <summary>The watches of one stream.</summary>
internal sealed class EtcdWatches : IDisposable
{
    readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _stream;
    readonly ConcurrentDictionary<long, Action<ReadOnlyMemory<byte>>> _watchers = [];
    readonly SemaphoreSlim _turn = new(1);
    TaskCompletionSource<long> _created = new();

    public EtcdWatches(ChannelBase channel)
    {
        _stream = new Watch.WatchClient(channel).Watch();
        _ = Task.Run(Read);
    }

    public async Task Add(ByteString key, Action<ReadOnlyMemory<byte>> onValue)
    {
        await _turn.WaitAsync();
        _created = new(TaskCreationOptions.RunContinuationsAsynchronously);
        await _stream.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new() { Key = key } });
        _watchers[await _created.Task] = onValue;
        _turn.Release();
    }

    public void Dispose()
    {
        _stream.Dispose();
        _turn.Dispose();
    }

    async Task Read()
    {
        await foreach (var response in _stream.ResponseStream.ReadAllAsync())
        {
            if (response.Created) _created.SetResult(response.WatchId);
            foreach (var change in response.Events) _watchers[response.WatchId](change.Kv.Value.Memory);
        }
    }
}

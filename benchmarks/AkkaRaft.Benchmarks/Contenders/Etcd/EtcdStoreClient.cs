using System.Diagnostics;
using System.Globalization;
using AkkaRaft.Benchmarks.Contenders.Etcd.Proto;
using AkkaRaft.Benchmarks.Load;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace AkkaRaft.Benchmarks.Contenders.Etcd;

/// <summary>Talks to the leader directly, since a follower would forward each request and add a round trip.</summary>
internal sealed class EtcdStoreClient : IStoreClient, ICoordinator
{
    // Of 1, 2, 4, 8 and 16 the fastest with 100 in flight. etcd does not limit the calls of a connection, so
    // EnableMultipleHttp2Connections would never open a second one.
    const int ConnectionsPerNode = 8;

    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(20);
    static readonly TimeSpan s_callPatience = TimeSpan.FromSeconds(2);
    static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(5);
    static readonly ByteString[] s_keys = [.. Enumerable.Range(0, LoadRequest.Keys)
        .Select(key => ByteString.CopyFromUtf8(string.Create(CultureInfo.InvariantCulture, $"key-{key:000}")))];

    readonly Node[] _nodes;
    readonly Lock _gate = new();
    Task<int>? _search;
    EtcdWatches? _watches;
    int _leader;

    public EtcdStoreClient(string endpoints) => _nodes = [.. endpoints.Split(',').Select(address => new Node(address))];

    public Task Write(int key, ReadOnlyMemory<byte> value)
    {
        var request = new PutRequest { Key = s_keys[key], Value = UnsafeByteOperations.UnsafeWrap(value) };
        return Insist((node, deadline) => node.Values().PutAsync(request, deadline: deadline).ResponseAsync);
    }

    public Task Read(int key)
    {
        var request = new RangeRequest { Key = s_keys[key] };
        return Insist((node, deadline) => node.Values().RangeAsync(request, deadline: deadline).ResponseAsync);
    }

    public async Task<Func<Task>> NewOwner()
    {
        // It outlasts the run, so etcd is spared the renewals.
        var lease = await new Lease.LeaseClient(_nodes[await Leader()].Channel())
            .LeaseGrantAsync(new LeaseGrantRequest { Ttl = 3600 });
        var request = new Locking.LockRequest { Name = ByteString.CopyFromUtf8("lock"), Lease = lease.Id };
        return () => Insist(async (node, deadline) =>
        {
            var locks = new Locking.Lock.LockClient(node.Channel());
            var held = await locks.LockAsync(request, deadline: deadline);
            await locks.UnlockAsync(new Locking.UnlockRequest { Key = held.Key }, deadline: deadline);
        });
    }

    /// <summary>All watches share one stream, as in etcd's own client.</summary>
    public async Task Watch(int key, Action<ReadOnlyMemory<byte>> onValue)
    {
        var leader = await Leader();
        lock (_gate) _watches ??= new EtcdWatches(_nodes[leader].Channel());
        await _watches.Add(s_keys[key], onValue);
    }

    public async Task<int> Leader()
    {
        var begun = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(begun) < s_patience)
        {
            var answers = await Task.WhenAll(_nodes.Select(node => node.Status()));
            // A deposed leader may still name itself: another node must name it, too.
            var place = Array.FindIndex(answers,
                answer => answer is { Leader: not 0 } && answer.Leader == answer.Header.MemberId
                && answers.Count(other => other?.Leader == answer.Leader) * 2 > answers.Length);
            if (place >= 0) return place;
            await Task.Delay(s_pause);
        }

        throw new TimeoutException($"No node of etcd has led for {s_patience.TotalSeconds:0} s.");
    }

    public async Task TakesPart(int place)
    {
        var begun = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(begun) < s_patience)
        {
            if (await _nodes[place].Status() is { Leader: not 0 }) return;
            await Task.Delay(s_pause);
        }

        throw new TimeoutException($"Node {place + 1} of etcd has known no leader for {s_patience.TotalSeconds:0} s.");
    }

    public ValueTask DisposeAsync()
    {
        _watches?.Dispose();
        foreach (var node in _nodes) node.Dispose();
        return ValueTask.CompletedTask;
    }

    async Task Insist(Func<Node, DateTime, Task> call)
    {
        for (var begun = Stopwatch.GetTimestamp(); ;)
        {
            try
            {
                await call(_nodes[Volatile.Read(ref _leader)], DateTime.UtcNow + s_callPatience).ConfigureAwait(false);
                return;
            }
            catch (RpcException) when (Stopwatch.GetElapsedTime(begun) < s_patience)
            {
                // All requests that failed on this node share one search for the leader.
                await Search().ConfigureAwait(false);
            }
        }
    }

    Task Search()
    {
        lock (_gate)
        {
            if (_search is null or { IsCompleted: true }) _search = Find();
            return _search;
        }

        async Task<int> Find()
        {
            await Task.Delay(s_pause);
            var leader = await Leader();
            Volatile.Write(ref _leader, leader);
            return leader;
        }
    }

    sealed class Node : IDisposable
    {
        readonly GrpcChannel[] _channels;
        readonly KV.KVClient[] _values;
        readonly Maintenance.MaintenanceClient _maintenance;
        int _next;

        public Node(string address)
        {
            _channels = [.. Enumerable.Range(0, ConnectionsPerNode + 1)
                .Select(_ => GrpcChannel.ForAddress($"http://{address}", new GrpcChannelOptions
            {
                // Short back-offs, since clients wait for a new leader.
                HttpHandler = new SocketsHttpHandler { UseProxy = false },
                DisposeHttpClient = true,
                InitialReconnectBackoff = TimeSpan.FromMilliseconds(10),
                MaxReconnectBackoff = TimeSpan.FromMilliseconds(50),
            }))];
            _values = [.. _channels.Skip(1).Select(channel => new KV.KVClient(channel))];
            _maintenance = new Maintenance.MaintenanceClient(_channels[0]);
        }

        public GrpcChannel Channel() => _channels[1 + ((uint)Interlocked.Increment(ref _next) % ConnectionsPerNode)];

        public KV.KVClient Values() => _values[(uint)Interlocked.Increment(ref _next) % _values.Length];

        public async Task<StatusResponse?> Status()
        {
            try
            {
                return await _maintenance.StatusAsync(new StatusRequest(), deadline: DateTime.UtcNow + s_callPatience)
                    .ResponseAsync.ConfigureAwait(false);
            }
            catch (RpcException)
            {
                return null;
            }
        }

        public void Dispose()
        {
            foreach (var channel in _channels) channel.Dispose();
        }
    }
}

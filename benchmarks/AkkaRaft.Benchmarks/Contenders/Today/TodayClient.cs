using System.Diagnostics;
using Akka.Actor;
using AkkaRaft.Benchmarks.Contenders.Raft;

namespace AkkaRaft.Benchmarks.Contenders.Today;

/// <summary>
/// Asks a node's actor from outside of the cluster, then the next node's. Akka's ClusterClient would send each message
/// through the receptionist as well.
/// </summary>
internal sealed class TodayClient : IStoreClient
{
    public const string ActorName = "store";

    public const string Where = "where";

    // With its defaults, Akka.Cluster needs about 45 s to remove a killed node.
    static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);
    static readonly TimeSpan s_attempt = TimeSpan.FromSeconds(5);

    readonly ActorSystem _system = ActorSystem.Create("bench-client", RaftHocon.Client);
    readonly ActorSelection[] _nodes;
    readonly IActorRef?[] _actors;
    int _node;

    public TodayClient(string endpoints)
    {
        _nodes = [.. endpoints.Split(',').Select(address =>
            _system.ActorSelection($"akka.tcp://{RaftHocon.SystemName}@{address}/user/{ActorName}"))];
        _actors = new IActorRef?[_nodes.Length];
    }

    // The value has left in a frame before the answer comes, and the caller may reuse it.
    public Task Write(int key, ReadOnlyMemory<byte> value) => Ask<StoredBytes>(new PutValue(key, value));

    public Task Read(int key) => Ask<StoredBytes>(new GetValue(key));

    public Task<int> Place() => Ask<int>(Where);

    public async ValueTask DisposeAsync() => await _system.Terminate();

    async Task<T> Ask<T>(object message)
    {
        var begun = Stopwatch.GetTimestamp();
        while (true)
        {
            var node = Volatile.Read(ref _node);
            try
            {
                // A selection would cost its path in each message.
                var actor = Volatile.Read(ref _actors[node]);
                if (actor is null)
                    Volatile.Write(ref _actors[node],
                        actor = await _nodes[node].ResolveOne(s_attempt).ConfigureAwait(false));
                return await actor.Ask<T>(message, s_attempt).ConfigureAwait(false);
            }
            catch (Exception problem) when (problem is AskTimeoutException or ActorNotFoundException
                && Stopwatch.GetElapsedTime(begun) < s_patience)
            {
                Volatile.Write(ref _actors[node], null);
                Interlocked.CompareExchange(ref _node, (node + 1) % _nodes.Length, node);
            }
        }
    }
}

using System.Collections.Concurrent;
using Akka.Actor.Setup;
using Akka.Cluster.Sharding;
using Akka.Serialization;

namespace AkkaRaft.Hosting.Tests.Guest;

/// <summary>A sharded application that knows nothing of Raft. All of its hosts report to one instance.</summary>
internal sealed class Shop : Setup
{
    public const string Region = "carts";

    public static readonly string Hocon = $$"""
        akka.actor.serializers.item = "{{typeof(ItemSerializer).AssemblyQualifiedName}}"
        akka.actor.serialization-bindings { "{{typeof(Item).AssemblyQualifiedName}}" = item }
        """;

    /// <summary>The address of the host of each cart.</summary>
    public ConcurrentDictionary<string, Address> Places { get; } = [];

    public ConcurrentQueue<int> Received { get; } = [];

    /// <summary>How often each item was serialized: more than once under backpressure.</summary>
    public ConcurrentDictionary<int, int> Serialized { get; } = [];

    /// <summary>What carts stored when their shard stopped.</summary>
    public ConcurrentQueue<Task> Saves { get; } = [];

    public IActorRef Start(ActorSystem system, Func<Task> save) => ClusterSharding.Get(system).Start(
        Region, id => Props.Create(() => new Cart(id, this, save)), ClusterShardingSettings.Create(system),
        HashCodeMessageExtractor.Create(100, _ => null), ShardAllocationStrategy.LeastShardAllocationStrategy(1, 1),
        "close");

    internal sealed record Item(int Number);

    internal sealed class ItemSerializer(ExtendedActorSystem system) : Serializer(system)
    {
        public override int Identifier => 4711;

        public override bool IncludeManifest => false;

        public override byte[] ToBinary(object obj)
        {
            var number = ((Item)obj).Number;
            system.Settings.Setup.Get<Shop>().Value.Serialized.AddOrUpdate(number, 1, (_, times) => times + 1);
            return [.. BitConverter.GetBytes(number), .. new byte[100_000]];
        }

        public override object FromBinary(byte[] bytes, Type type) => new Item(BitConverter.ToInt32(bytes));
    }

    sealed class Cart : ReceiveActor
    {
        public Cart(string id, Shop shop, Func<Task> save)
        {
            shop.Places[id] = Akka.Cluster.Cluster.Get(Context.System).SelfAddress;
            Receive<Item>(item => shop.Received.Enqueue(item.Number));
            Receive<int>(number => Sender.Tell(number));
            Receive<string>(_ =>
            {
                var saved = save();
                shop.Saves.Enqueue(saved);
                saved.ContinueWith(_ => PoisonPill.Instance).PipeTo(Self);
            });
        }
    }
}

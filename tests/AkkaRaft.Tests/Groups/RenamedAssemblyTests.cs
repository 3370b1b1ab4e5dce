using System.Reflection;
using System.Reflection.Emit;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.Groups;

/// <summary>Two builds whose type <c>Depot.Item</c> is in assemblies of different names.</summary>
public sealed class RenamedAssemblyTests() : CodecTest("""
    akka.actor.serializers.proto = "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote"
    akka.actor.serialization-bindings { "Google.Protobuf.IMessage, Google.Protobuf" = proto }
    akka.actor.serialization-identifiers { "Akka.Remote.Serialization.ProtobufSerializer, Akka.Remote" = 2 }
    """)
{
    const string Patient = "akka.raft.client.request-timeout = 60s\n";

    static readonly Type Before = ItemIn("Depot"), After = ItemIn("Depot.Domain");

    public class Article
    {
        public int Pieces { get; set; }
    }

    public sealed class Depot<T> : TransactionalStateMachine where T : Article, new()
    {
        public Depot()
        {
            var (rows, total) = (Table<int, List<T>>("rows"), Cell("total", new T()));
            var (feed, outbox) = (ChangeFeed<T>("feed"), Outbox<T>());
            Command((T item) =>
            {
                rows[item.Pieces] = [item];
                feed.Publish(item);
                outbox.Send(item);
                After(TimeSpan.FromDays(1), "again", item);
                return total.Value = new T { Pieces = total.Value.Pieces + item.Pieces };
            });
            Query((HowMany _) => rows.Values.Sum(items => items[0].Pieces));
        }
    }

    public sealed class FieldDepot<T> : RaftStateMachine where T : Article
    {
        List<T> _items = [];

        public FieldDepot()
        {
            Command((T item) => _items.Add(item));
            Query((HowMany _) => _items.Sum(item => item.Pieces));
            Snapshot(() => _items, items => _items = items);
        }
    }

    [Fact]
    public async Task Rows_cells_actions_and_keys_survive_the_renaming_and_its_rollback()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        cluster.Configure("akka.raft.outbox.max-concurrent = 0");
        var group = Start(cluster, 1, typeof(Depot<>), Before);
        (await Add(Before, 3, "a")).ShouldBe(3);
        await group.Client.Backup(cluster.FileNamed("backup"));   // takes a snapshot
        await cluster.Stop(1);

        cluster.Configure("akka.raft.outbox.max-concurrent = 1");
        group = Start(cluster, 1, typeof(Depot<>), After);

        (await Add(After, 3, "a"), await Add(After, 4, "b")).ShouldBe((3, 7));
        await Should.ThrowAsync<CommandRejectedException>(() => Add(After, 9, "a"));
        (await group.Query<int>(new HowMany())).ShouldBe(7);
        (await group.Changes<Article>("feed").FirstAsync()).Value.ShouldBeOfType(After);
        (await group.GetStatus()).Machine.Trouble.ShouldBeNull();
        await Eventually.Holds("all is delivered", async () => (await group.GetStatus()).Actions.OutboxMessages == 0);
        await cluster.Stop(1);
        group = Start(cluster, 1, typeof(Depot<>), Before);
        (await Add(Before, 4, "b")).ShouldBe(7);

        async Task<int> Add(Type item, int pieces, string key) =>
            (await group.Propose<Article>(New(item, pieces).WithIdempotencyKey(key)))!.Pieces;
    }

    [Fact, Slow]
    public async Task A_deterministic_group_replays_and_serves_with_both_builds()
    {
        await using var cluster = new LocalCluster(2, more: Patient);
        var old = Start(cluster, 1, typeof(FieldDepot<>), Before);
        await Start(cluster, 2, typeof(FieldDepot<>), Before).Propose(New(Before, 1));
        await cluster.UsesNewestFormat(2);
        await old.Propose(New(Before, 1));
        await cluster.Stop(2);

        var renamed = Start(cluster, 2, typeof(FieldDepot<>), After);
        await renamed.WhenReady;

        foreach (var leader in new[] { 1, 2 })
        {
            await cluster.Lead(leader);
            await old.Propose(New(Before, 10));
            await renamed.Propose(New(After, 100));
        }

        foreach (var node in new[] { old, renamed })
            (await node.Query<int>(new HowMany(), new ReadOptions { From = ReadFrom.LocalNode })).ShouldBe(222);
    }

    [Fact]
    public void A_registered_subtype_stays_agreed_for_a_replay_and_for_snapshots()
    {
        var agreed = new Capabilities { Members = CodecWith(Before).ShapesForPeers([typeof(Article)]) };

        var stored = CodecWith(After).Under(agreed).Encode(New(After, 1), Formats.Containment);

        stored.Manifest.ShouldBe("Depot.Item, Depot.Domain");
        CodecWith(After).EncodeState(New(After, 1), Formats.Newest, agreed).Manifest.ShouldBe(stored.Manifest);
    }

    [Fact]
    public void A_key_of_release_0_4_is_recognized_by_the_name_in_the_agreement()
    {
        var agreed = new Capabilities { Commands = Capabilities.None.Commands.Add("Depot.Item, Depot") };
        var (codec, item) = (CodecWith(After), New(After, 1));
        var stored = new AkkaRaft.Serialization.Proto.CommandFingerprint
            { Names = { System.IO.Hashing.XxHash3.HashToUInt64("Depot.Item, Depot"u8) } };

        new CommandFingerprints(codec, new ReplicatedState { Agreed = agreed })
            .Match(stored, item, new IdempotentPayload(7, codec.Encode(item, Formats.Newest))).ShouldBeTrue();
    }

    [Fact]
    public void A_name_that_two_assemblies_have_is_not_guessed()
    {
        Types.Register(Before, After);

        Types.Data.Find("Depot.Item, Depot").ShouldBe(Before);
        Types.Data.Find("Depot.Item, Other").ShouldBeNull();
    }

    [Fact]
    public void A_serializer_that_loads_types_by_name_gets_the_current_name()
    {
        Types.Register<Google.Protobuf.WellKnownTypes.Duration>();
        var value = new Google.Protobuf.WellKnownTypes.Duration { Seconds = 3 };
        var stored = Codec.Encode(value, Formats.Newest);
        stored.SerializerId.ShouldBe(2);

        Codec.Decode(new Payload(stored.SerializerId, $"{value.GetType()}, Messages", stored.Bytes)).ShouldBe(value);
    }

    MachineCodec CodecWith(Type item)
    {
        var codec = new MachineCodec(new PayloadTypes(ActorSystem).Register(item));
        codec.Admit([typeof(Article)]);
        return codec;
    }

    static Type ItemIn(string assembly) =>
        AssemblyBuilder.DefineDynamicAssembly(new AssemblyName(assembly), AssemblyBuilderAccess.Run)
            .DefineDynamicModule(assembly)
            .DefineType("Depot.Item", TypeAttributes.Public | TypeAttributes.Sealed, typeof(Article)).CreateType();

    static Article New(Type item, int pieces)
    {
        var article = (Article)Activator.CreateInstance(item)!;
        article.Pieces = pieces;
        return article;
    }

    static RaftGroup Start(LocalCluster cluster, int node, Type machine, Type item)
    {
        var system = cluster.NewSystem(node);
        var handlers = (OutboxHandlers)typeof(Receiver<>).MakeGenericType(item)
            .GetMethod(nameof(Receiver<>.Handlers))!.Invoke(null, null)!;
        return cluster.Groups[node] =
            Raft.Get(system).Start(Props.Create(machine.MakeGenericType(item)), RaftSettings.Create(system), handlers);
    }

    sealed class Receiver<T> : IOutboxHandler<T> where T : Article
    {
        public static OutboxHandlers Handlers() => new OutboxHandlers().Add(new Receiver<T>());

        public Task<object?> Deliver(T message, OutboxContext context, CancellationToken cancellationToken) =>
            Task.FromResult<object?>(null);
    }
}

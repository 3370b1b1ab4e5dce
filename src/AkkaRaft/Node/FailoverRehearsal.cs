using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Akka.Remote;
using AkkaRaft.Client;
using AkkaRaft.Journals;
using AkkaRaft.Metrics;
using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.Transport;

namespace AkkaRaft.Node;

/// <summary>Runs one failover in memory, so that the JIT compiler has done its work before a real one.</summary>
/// <remarks>
/// A follower has never run the code of an election or of a leader, and compiling it takes most of a failover's time.
/// Much of that code is generic over structs, which ReadyToRun leaves to the JIT too. The rehearsal has its own
/// ActorSystem, journals and state machine. So it cannot touch a real term or vote, and runs no application code.
/// </remarks>
internal sealed class FailoverRehearsal(ExtendedActorSystem system)
{
    const string Hocon = """
        akka {
          loglevel = OFF
          stdout-loglevel = OFF
          coordinated-shutdown.run-by-clr-shutdown-hook = off
          actor.raft-dispatcher.threads = 1
          raft.journal.plugin-id = akka.persistence.journal.inmem
          raft.client.request-timeout = 60s
        }
        """;

    // Akka.TestKit adds this key to the configuration of each ActorSystem that it runs.
    const string TestKitKey = "akka.test.timefactor";

    static readonly TimeSpan DefaultDelay = TimeSpan.FromSeconds(15);

    static readonly RaftMember[] Members =
        [.. Enumerable.Range(1, 3).Select(number => RaftMember.Parse($"{number}=rehearsal:{number}"))];

    static int _hasBegun;

    readonly ConcurrentDictionary<string, IActorRef> _nodes = new();

    /// <summary>How long after its start a node has its process rehearse; null if it does not.</summary>
    public static TimeSpan? DelayOf(ActorSystem application, RaftSettings settings)
    {
        if (RaftSetup.Of(application).IsSimulated || settings.Members.Count == 1) return null;
        if (settings.Get(SettingKeys.RehearseAfter) is { } given)
            return given == Timeout.InfiniteTimeSpan ? null : given;
        return application.Settings.Config.HasPath(TestKitKey) ? null : DefaultDelay;
    }

    /// <summary>Runs it after a delay, unless it has run in this process by then.</summary>
    public static void Schedule(ActorSystem application, TimeSpan delay, ILoggingAdapter log)
    {
        var began = TimeProvider.System.GetTimestamp();
        application.Scheduler.Advanced.ScheduleOnce(delay, () =>
        {
            // A scheduler that shuts down runs its actions early.
            if (TimeProvider.System.GetElapsedTime(began) >= delay * 0.9 && Interlocked.Exchange(ref _hasBegun, 1) == 0)
                ThreadPool.UnsafeQueueUserWorkItem(state => _ = TryRun(log), null);
        });
    }

    /// <returns>The first leader and its successor.</returns>
    public static async Task<(NodeId First, NodeId Next)> Run()
    {
        var system = ActorSystem.Create(RaftMeter.Unreported.Value, BootstrapSetup.Create()
            .WithConfig(ConfigurationFactory.ParseString(Hocon).WithFallback(RaftSettings.ReferenceConfig)));
        try
        {
            RegisteredSerializers.Ensure(system);
            return await new FailoverRehearsal((ExtendedActorSystem)system).FailOver().NoContext();
        }
        finally
        {
            await system.Terminate().NoContext();
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Without a rehearsal, a failover is only slower.")]
    static async Task TryRun(ILoggingAdapter log)
    {
        try
        {
            await Run().NoContext();
        }
        catch (Exception cause)
        {
            log.Info("The rehearsal of a failover has failed: {0} No data is affected, but this process's first "
                + "failover may take longer.", cause.Message);
        }
    }

    async Task<(NodeId, NodeId)> FailOver()
    {
        var settings = RaftSettings.Create(system).WithClusterId(RaftMeter.Unreported).WithMembers(Members)
            .WithInternal(old => old with { AllowInMemoryJournal = true });
        var processes = ProcessWatch.Start(system, ProbeOwnPort);
        foreach (var member in Members) Start(member, settings.WithNodeId(member.Id), processes);
        var client = new RaftClient(PayloadCodec.Get(system), new RequestChannel(system,
            RaftClientSettings.Create(system).WithClusterId(settings.ClusterId).WithContactPoints(Members),
            isShared: false, address => new Link(_nodes, $"{address}")));

        var first = await WriteAndRead(client).NoContext();
        // Only periodic heartbeats tell the followers which of them campaigns first.
        await Task.Delay(3 * settings.HeartbeatInterval, TimeProvider.System).NoContext();
        var address = Members.Single(member => member.Id == first).Address;
        await _nodes[address].GracefulStop(client.Settings.RequestTimeout).NoContext();
        system.EventStream.Publish(new DisassociatedEvent(system.Provider.DefaultAddress,
            Address.Parse($"akka.tcp://{system.Name}@{address}"), inbound: false));
        return (first, await WriteAndRead(client).NoContext());
    }

    static async Task<NodeId> WriteAndRead(RaftClient client)
    {
        await Task.WhenAll(Enumerable.Range(0, 4).Select(id => client.Propose(new Raise(id % 2)))).NoContext();
        return (await client.QueryDetailed<Tally>(new Find(0)).NoContext()).Answerer;
    }

    void Start(RaftMember member, RaftSettings settings, ProcessWatch processes)
    {
        // Stores in memory have no folder to release.
        using var stores = NodeStores.Open(system, settings, TimeProvider.System);
        _nodes[member.Address] = system.ActorOf(RaftNode.Props(new RaftNodeOptions
        {
            Settings = settings,
            Address = member.Address,
            Machine = Props.Create<Tallies>(),
            TermJournal = stores.TermJournal,
            LogJournal = stores.LogJournal,
            SnapshotStore = stores.SnapshotStore,
            DataPath = stores.DataPath,
            Codec = new MachineCodec(PayloadTypes.Get(system)),
            NodeAt = address => new Link(_nodes, address),
            Entropy = RaftSetup.Of(system).Entropy,
            Processes = processes,
            Replica = new OwnReplica(member),
        }));
    }

    // A port that is bound but does not listen refuses connections, and cannot belong to another process.
    async Task<bool> ProbeOwnPort(Address gone)
    {
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var own = gone.WithHost($"{IPAddress.Loopback}").WithPort(((IPEndPoint)closed.LocalEndPoint!).Port);
        return await PortProbe.IsRefused(own, system.Settings.Config).NoContext();
    }

    /// <summary>Serializes each message as the network would, because that code is cold too.</summary>
    sealed class Link(ConcurrentDictionary<string, IActorRef> nodes, string address) : ICanTell
    {
        public void Tell(object message, IActorRef sender)
        {
            if (message is Identify || !nodes.TryGetValue(address, out var node)) return;
            var format = WireMessages.Of(message);
            node.Tell(WireMessages.Read(format.Manifest, format.Write(message)), sender);
        }
    }

    sealed record Raise(int Id);

    sealed record Find(int Id);

    sealed record Tally(int Id)
    {
        public long Count { get; set; }
    }

    sealed class Tallies : TransactionalStateMachine
    {
        public Tallies()
        {
            var tallies = Table("tallies", (Tally tally) => tally.Id);
            Command((Raise raise) => tallies.TryAdd(new Tally(raise.Id)) ? 0 : ++tallies[raise.Id].Count);
            Query((Find find) => tallies[find.Id]);
        }
    }
}

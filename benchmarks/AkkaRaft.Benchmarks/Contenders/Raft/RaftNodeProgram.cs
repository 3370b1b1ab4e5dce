using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using AkkaRaft.Benchmarks.Workers;

namespace AkkaRaft.Benchmarks.Contenders.Raft;

/// <summary>With a client in the same process.</summary>
internal static class RaftNodeProgram
{
    /// <summary><c>bench.machine = bulk</c> gives a state that can be made large.</summary>
    public static async Task<int> Run(string id, string endpoints, string folder, string settings)
    {
        RaftMember[] members = [.. endpoints.Split(',').Select(RaftMember.Parse)];
        var config = ConfigurationFactory.ParseString(settings)
            .WithFallback(RaftHocon.OurNode(members.Single(member => member.Id.Value == id).Address));
        using var system = RaftHocon.SystemOf(RaftHocon.SystemName, config);
        var own = RaftSettings.Create(system);
        own = own.WithClusterId(RaftHocon.Cluster).WithNodeId(NodeId.Parse(id)).WithMembers(own.Join ? [] : members)
            .WithDataDir(folder);
        var machine = MachineOf(config.GetString("bench.machine"));
        await Task.WhenAll(RaftHocon.GroupsOf(config)
            .Select(group => Bars.ArchivingNode
                .Start(system, machine, own.WithGroupId(group), config.GetString("bench.archive", null)).WhenReady));
        await using var client = RaftClient.Create(system,
            RaftClientSettings.Default.WithClusterId(RaftHocon.Cluster).WithContactPoints(members));
        await WorkerProgram.Serve(machine.Type == typeof(Articles)
            ? new ArticleReader(AkkaRaft.Raft.Get(system).Group())
            : new RaftStoreClient(client));
        return 0;
    }

    public static Props MachineOf(string? name) => name switch
    {
        Articles.Immutable or Articles.Mutable => Props.Create<Articles>(name == Articles.Mutable),
        BulkMachine.Name => Props.Create(() => new BulkMachine()),
        TableMachine.Name => Props.Create(() => new TableMachine(false)),
        TableMachine.Throwing => Props.Create(() => new TableMachine(true)),
        ActingMachine.Name => Props.Create(() => new ActingMachine()),
        CoordinationClient.Machine => Props.Create(() => new Coordination.CoordinationMachine()),
        DeterministicLedger.Name => Props.Create(() => new DeterministicLedger()),
        TransactionalLedger.Name => Props.Create(() => new TransactionalLedger()),
        TransactionalValues.Name => Props.Create(() => new TransactionalValues()),
        SlowMachine.Name => Props.Create(() => new SlowMachine()),
        Workloads.Bank.Name => Props.Create(() => new Workloads.Bank()),
        Workloads.TrackedBank.Name => Props.Create(() => new Workloads.TrackedBank()),
        Workloads.Wholesale.Name => Props.Create(() => new Workloads.Wholesale()),
        not null when name.StartsWith(Customers.Name, StringComparison.Ordinal) =>
            Props.Create<Customers>(Enum.Parse<Indexing>(name.AsSpan(Customers.Name.Length))),
        _ => Props.Create(() => new ValueMachine()),
    };
}

/// <summary>
/// The benchmark's HOCON. hocon/node.conf and hocon/client.conf have the equivalent for applications.
/// </summary>
internal static class RaftHocon
{
    public const string SystemName = "bench";

    /// <summary>
    /// For a benchmark that measures 15 s after a node's start. The node would rehearse a failover just then. That
    /// would add a one-time cost to the measured work, or warm up a node that is meant to be new.
    /// </summary>
    public const string NoRehearsal = "akka.raft.rehearse-after = 1h\n";

    public static readonly ClusterId Cluster = ClusterId.Parse("bench");

    public static Config Client { get; } = Remoting("127.0.0.1:0");

    public static Config Node(string address) => Remoting(address);

    public static Config OurClient { get; } = Ours(Client);

    public static Config OurNode(string address) => Ours(Node(address));

    /// <summary><c>bench.secret</c> is the file with the process's secret or token.</summary>
    public static ActorSystem SystemOf(string name, Config config)
    {
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(config));
        return ActorSystem.Create(name,
            config.GetString("bench.secret", null) is { } file ? setup.And(new RaftSecretSetup(file)) : setup);
    }

    /// <summary>The default group, and further ones up to the number in <c>bench.groups</c>.</summary>
    public static IEnumerable<GroupId> GroupsOf(Config config) => Enumerable.Range(1, config.GetInt("bench.groups", 1))
        .Select(number => number == 1 ? RaftClientSettings.Default.GroupId : GroupId.Parse($"group-{number}"));

    static Config Ours(Config remoting) =>
        AkkaRaft.Raft.RemotingConfig().WithFallback(remoting).WithFallback(AkkaRaft.Raft.DefaultConfig());

    static Config Remoting(string address) => ConfigurationFactory.ParseString(
        $$"""
        akka {
          loglevel = WARNING
          stdout-loglevel = OFF
          log-dead-letters = off
          loggers = ["AkkaRaft.Tool.StderrLogger, AkkaRaft.Tool"]
          actor.provider = remote
          actor.serializers.bench = "AkkaRaft.Benchmarks.Contenders.Raft.ValueSerializer, AkkaRaft.Benchmarks"
          actor.serialization-bindings {
            "AkkaRaft.Benchmarks.Contenders.Raft.IValueMessage, AkkaRaft.Benchmarks" = bench
          }
          remote {
            retry-gate-closed-for = 200ms
            prune-quarantine-marker-after = 5s
            log-remote-lifecycle-events = off
            dot-netty.tcp {
              hostname = "{{address[..address.LastIndexOf(':')]}}"
              port = {{address[(address.LastIndexOf(':') + 1)..]}}
              tcp-reuse-addr = off
            }
          }
        }
        """);
}

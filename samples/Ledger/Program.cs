using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using AkkaRaft.Hosting;
using AkkaRaft.Persistence;
using AkkaRaft.Samples.Ledger;
using AkkaRaft.Samples.Ledger.Demo;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

// The demo starts this program once for each member of the cluster.
if (args is not ["node", .. var options]) return await KillDemo.Run(args);

// With Akka's defaults, the accounts of a dead member would wait most of a minute.
const string FastDowning = """
    akka.cluster {
      failure-detector { heartbeat-interval = 500ms, acceptable-heartbeat-pause = 2s }
      unreachable-nodes-reaper-interval = 250ms
      gossip-interval = 250ms
      leader-actions-interval = 250ms
      split-brain-resolver { stable-after = 2s, down-all-when-unstable = 15s }
      down-removal-margin = 1s
    }
    """;

var builder = Host.CreateApplicationBuilder(options);
var settings = builder.Configuration;
builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace);

builder.Services.AddRaft();
builder.Services.AddAkka("bank", akka => akka
    .WithClustering()   // without seed nodes: JoinWhenReady joins the cluster
    .WithRaftPersistence(settings.GetSection("Raft"),
        journal => journal.AddWriteEventAdapter<DepositTagger>("tagger", [typeof(Deposited)]))
    .WithShardRegion<Account>("accounts", name => Props.Create(() => new Account(name)),
        HashCodeMessageExtractor.Create(100, message => (message as Deposit)?.Account),
        new ShardOptions { StateStoreMode = StateStoreMode.Persistence, HandOffStopMessage = new StopEntity() })

    // Unique names and reminders: a second group on the same nodes, whose outbox delivers to the customers.
    .WithRaft<BackOffice>(settings.GetSection("Raft"), "office")
    .WithRaftOutbox<EndTrial, Customer>()
    .WithShardRegion<Customer>("customers", (_, _, resolver) => id => resolver.Props<Customer>(id),
        HashCodeMessageExtractor.Create(10, message => (message as ICustomerMessage)?.Customer),
        new ShardOptions { StateStoreMode = StateStoreMode.Persistence, HandOffStopMessage = new StopEntity() })
    // A reminder on its way to a dead member is lost. By default, the outbox would wait about 30 s for its reply.
    .AddHocon("akka.raft.outbox.timeout = 5s", HoconAddMode.Prepend)

    // Akka.Delivery. It wraps each letter in a ShardingEnvelope, which needs no extraction.
    .WithShardRegion<Letterbox>("letterboxes", (system, _, _) => owner => Letterbox.PropsFor(owner, system),
        HashCodeMessageExtractor.Create(10, _ => null),
        new ShardOptions { StateStoreMode = StateStoreMode.Persistence })
    .WithActors((system, registry) => registry.Register<Post>(system.ActorOf(
        Props.Create<Post>($"post-{settings["Raft:NodeId"]}", registry.Get<Letterbox>()), "post")))

    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .AddHocon(FastDowning, HoconAddMode.Prepend)
    .AddHocon(settings["Hocon"] ?? "akka {}", HoconAddMode.Prepend));
builder.Services.AddHostedService<JoinWhenReady>().AddHealthChecks();
builder.Services.AddHostedService<Teller>().AddHostedService<BalanceProjection>();
builder.Services.AddHostedService<Visitors>().AddHostedService<StoredEvents>().AddHostedService<UpMembers>();

await builder.Build().RunAsync();
return Environment.ExitCode;

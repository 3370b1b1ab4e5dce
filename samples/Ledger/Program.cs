using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using AkkaRaft.AspNetCore;
using AkkaRaft.Cluster;
using AkkaRaft.Hosting;
using AkkaRaft.Persistence;
using AkkaRaft.Samples.Ledger;
using AkkaRaft.Samples.Ledger.Demo;
using AkkaRaft.Samples.Ledger.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

// The demo starts this program once for each member of the cluster. AddRaft runs the commands after "akkaraft".
if (args is not ["node" or "akkaraft", .. var options]) return await KillDemo.Run(args);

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

var builder = WebApplication.CreateBuilder(options);
var settings = builder.Configuration;
settings["Urls"] ??= "http://127.0.0.1:0";   // any free port, so that several processes can share a machine
builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace)
    .AddFilter("Microsoft.AspNetCore", LogLevel.Warning);

builder.Services.AddRaft();
builder.Services.AddAkka("bank", akka => akka
    .WithClustering()
    .JoinClusterWhenReady()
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

    // Loans: the office reserves the money and asks the borrower, whose answer comes back as a command.
    .WithRaftOutbox<OfferLoan, Borrower>(
        reply: (offer, answer) => new SettleLoan(offer.Id, ((LoanDecided)answer).IsGranted))
    .WithShardRegion<Borrower>("borrowers", name => Props.Create(() => new Borrower(name)),
        HashCodeMessageExtractor.Create(10, message => (message as IBorrowerMessage)?.Borrower),
        new ShardOptions { StateStoreMode = StateStoreMode.Persistence, HandOffStopMessage = new StopEntity() })
    // A message on its way to a dead member is lost. By default, the outbox would wait about 30 s for its reply.
    .AddHocon("akka.raft.outbox.timeout = 5s", HoconAddMode.Prepend)

    // The read model: each deposit in the journal becomes a command of the office.
    .WithRaftProjection<BackOffice>("sums", DepositTagger.Tag,
        envelope => envelope.Event is Deposited e ? new BookDeposit(e.Account, e.Amount, e.Balance) : null)

    // Akka.Delivery. It wraps each letter in a ShardingEnvelope, which needs no extraction.
    .WithShardRegion<Letterbox>("letterboxes", (system, _, _) => owner => Letterbox.PropsFor(owner, system),
        HashCodeMessageExtractor.Create(10, _ => null),
        new ShardOptions { StateStoreMode = StateStoreMode.Persistence })
    .WithActors((system, registry) => registry.Register<Post>(system.ActorOf(
        Props.Create<Post>($"post-{settings["Raft:NodeId"]}", registry.Get<Letterbox>()), "post")))

    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .AddHocon(FastDowning, HoconAddMode.Prepend)
    .AddHocon(settings["Hocon"] ?? "akka {}", HoconAddMode.Prepend));

// The demo's simulated customers, and what prints the facts that it checks.
if (settings.GetValue("Simulate", true)) builder.Services.AddHostedService<Teller>().AddHostedService<Visitors>();
builder.Services.AddHostedService<ProjectedSums>().AddHostedService<StoredEvents>().AddHostedService<UpMembers>();

var app = builder.Build();
app.MapRaft();
app.MapBank();
await app.RunAsync();
return Environment.ExitCode;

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
    .WithClustering(new ClusterOptions { SeedNodes = settings.GetSection("Seeds").Get<string[]>() })
    .WithRaftPersistence(settings.GetSection("Raft"),
        journal => journal.AddWriteEventAdapter<DepositTagger>("tagger", [typeof(Deposited)]))
    .WithShardRegion<Account>("accounts", name => Props.Create(() => new Account(name)),
        HashCodeMessageExtractor.Create(100, message => (message as Deposit)?.Account),
        new ShardOptions { StateStoreMode = StateStoreMode.Persistence })
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .AddHocon(FastDowning, HoconAddMode.Prepend)
    .AddHocon(settings["Hocon"] ?? "akka {}", HoconAddMode.Prepend));
builder.Services.AddHostedService<Teller>().AddHostedService<BalanceProjection>();

await builder.Build().RunAsync();
return Environment.ExitCode;

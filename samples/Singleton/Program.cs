using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using AkkaRaft.Coordination;
using AkkaRaft.Samples.Singleton;
using AkkaRaft.Samples.Singleton.Demo;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

// The demo starts this program once for each member of the cluster.
if (args is not ["node", .. var options]) return await FailoverDemo.Run(args);

var builder = Host.CreateApplicationBuilder(options);
var settings = builder.Configuration;
builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace)
    .AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "));

builder.Services.AddRaftCoordination();
builder.Services.AddAkka("shop", akka => akka
    .WithClustering(new ClusterOptions { SeedNodes = settings.GetSection("Seeds").Get<string[]>() })
    .WithRaftCoordination(settings.GetSection("Raft"))
    .WithRaftLease(fastFailover: settings.GetValue("FastFailover", true))
    .WithSingleton<Worker>("billing", Props.Create(() => new Worker("billing")))
    .WithShardRegion<OrderTraffic>("orders", order => Props.Create(() => new Worker(order)),
        HashCodeMessageExtractor.Create(100, message => message as string),
        // By default shard allocations are in an in-memory journal, so a new coordinator would assign them again.
        new ShardOptions { StateStoreMode = StateStoreMode.DData })
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory())
    .AddHocon(settings["Hocon"] ?? "akka {}", HoconAddMode.Prepend));
builder.Services.AddHostedService<OrderTraffic>().AddHostedService<StatusLines>();

await builder.Build().RunAsync();
return Environment.ExitCode;

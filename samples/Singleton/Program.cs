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
builder.Logging.AddConsole(console => console.LogToStandardErrorThreshold = LogLevel.Trace)
    .AddSimpleConsole(console => (console.SingleLine, console.TimestampFormat) = (true, "HH:mm:ss.fff "));

builder.Services.AddRaftCoordination();
builder.Services.AddAkka("shop", akka => akka
    .WithClustering(new ClusterOptions { SeedNodes = builder.Configuration.GetSection("Seeds").Get<string[]>() })
    .WithRaftCoordination(builder.Configuration.GetSection("Raft"))
    .WithRaftLease(fastFailover: builder.Configuration.GetValue("FastFailover", true))
    .WithSingleton<Worker>("billing", Props.Create(() => new Worker("billing")))
    .WithShardRegion<OrderTraffic>("orders", order => Props.Create(() => new Worker(order)),
        HashCodeMessageExtractor.Create(100, message => message as string),
        // By default shard allocations are in an in-memory journal, so a new coordinator would assign them again.
        new ShardOptions { StateStoreMode = StateStoreMode.DData })
    .ConfigureLoggers(loggers => loggers.ClearLoggers().AddLoggerFactory()));
builder.Services.AddHostedService<OrderTraffic>().AddHostedService<StatusLines>();

var host = builder.Build();
// The demo passes its option --Hocon on to each member.
if (builder.Configuration["Hocon"] is { } overrides)
    host.Services.GetRequiredService<AkkaConfigurationBuilder>().AddHocon(overrides, HoconAddMode.Prepend);
await host.RunAsync();
return Environment.ExitCode;

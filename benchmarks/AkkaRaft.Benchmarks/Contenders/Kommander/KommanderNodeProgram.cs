using System.Net;
using AkkaRaft.Benchmarks.Contenders.Libraries;
using AkkaRaft.Benchmarks.Workers;
using Kommander;
using Kommander.Communication.Grpc;
using Kommander.Discovery;
using Kommander.Time;
using Kommander.WAL;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AkkaRaft.Benchmarks.Contenders.Kommander;

internal static class KommanderNodeProgram
{
    public const string Command = "kommander-node";

    public static async Task<int> Run(LibraryNode own)
    {
        var builder = WebApplication.CreateSlimBuilder();
        // It warns of each slow step, which is frequent on shared cores. Stdout is for the worker's answers.
        builder.Logging.SetMinimumLevel(LogLevel.Error).AddConsole(log => log.LogToStandardErrorThreshold = default);
        builder.WebHost.ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, own.PeerPort, listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddKommanderGrpc().AddSingleton(all => NewNode(own, all.GetRequiredService<ILogger<IRaft>>()));
        await using var host = builder.Build();
        host.MapGrpcRaftRoutes();

        var node = host.Services.GetRequiredService<IRaft>();
        using var server = new ValueServer(own.ClientPort,
            new KommanderReplica(node, Path.Combine(own.Folder, "snapshot")));
        await host.StartAsync();
        await node.JoinCluster();
        await WorkerProgram.Serve(null);
        return 0;
    }

    static IRaft NewNode(LibraryNode own, ILogger<IRaft> logger)
    {
        var port = own.Members[own.Place];
        var configuration = new global::Kommander.RaftConfiguration
        {
            NodeId = own.Place + 1,
            Host = "127.0.0.1",
            Port = port,
            GrpcScheme = "http://",
            TransportSecurity = new RaftTransportSecurityOptions { RequireTls = false },
            // With the default, 10, entries in flight count as lag and are sent again, and throughput collapses.
            BackfillThreshold = 100_000,
            // As in its own benchmark. The failure detector would evict nodes that are paused between rounds.
            EnableQuiescence = false,
            PingInterval = TimeSpan.Zero,
        };
        var peers = own.Members.Where(other => other != port)
            .Select(other => new global::Kommander.RaftNode($"127.0.0.1:{other}"));
        var log = new RocksDbWAL(Directory.CreateDirectory(own.Folder).FullName, "wal", logger, syncWrites: true);
        return new RaftManager(configuration, new StaticDiscovery([.. peers]), log, new GrpcCommunication(),
            new HybridLogicalClock(), logger);
    }
}

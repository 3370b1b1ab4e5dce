using System.Net;
using AkkaRaft.Benchmarks.Contenders.Libraries;
using AkkaRaft.Benchmarks.Workers;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.Membership;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AkkaRaft.Benchmarks.Contenders.DotNext;

internal static class DotNextNodeProgram
{
    public const string Command = "dotnext-node";

    // Each log file is flushed separately. The default size, one page, holds 15 of our entries, and was always slower
    // with 1000 in flight.
    const int ChunkBytes = 1 << 20;

    public static async Task<int> Run(LibraryNode own, bool followersFlush, int lowerElectionTimeout,
        int upperElectionTimeout)
    {
        IPEndPoint[] members = [.. own.Members.Select(port => new IPEndPoint(IPAddress.Loopback, port))];
        await using var machine = new StoredValues(new DirectoryInfo(Path.Combine(own.Folder, "snapshots")));
        await machine.RestoreAsync();

        var options = new WriteAheadLog.Options
        {
            Location = Path.Combine(own.Folder, "log"),
            ChunkSize = ChunkBytes,
            // Private memory flushes faster, but unflushed entries do not outlive a kill -9.
            MemoryManagement = followersFlush ? WriteAheadLog.MemoryManagementStrategy.PrivateMemory
                : WriteAheadLog.MemoryManagementStrategy.SharedMemory,
        };
        await using var log = followersFlush ? new FlushedLog(options, machine) : new WriteAheadLog(options, machine);

        var configuration = new RaftCluster.TcpConfiguration(new IPEndPoint(IPAddress.Loopback, own.PeerPort))
        {
            PublicEndPoint = members[own.Place],
            ConfigurationStorage = null,
            LowerElectionTimeout = lowerElectionTimeout,
            UpperElectionTimeout = upperElectionTimeout,
        };
        var initial = ((InMemoryClusterConfigurationStorage<EndPoint>)configuration.ConfigurationStorage!)
            .CreateInitialConfigurationBuilder();
        foreach (var member in members) initial.Add(member);
        initial.Build();

        using var node = new RaftCluster(configuration) { AuditTrail = log };
        var replica = new DotNextReplica(node, machine.Values);
        using var server = new ValueServer(own.ClientPort, replica);
        await node.StartAsync();
        await node.Readiness;
        await WorkerProgram.Serve(new ReplicaReader(replica));
        await node.StopAsync();
        return 0;
    }
}

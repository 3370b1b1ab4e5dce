using Akka.Actor;
using Akka.Configuration;

namespace AkkaRaft.TestSupport;

/// <summary>An empty node that joins a single node, and takes over. It has only what it was sent.</summary>
internal static class NewLeader
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <param name="first">The system of the single node.</param>
    /// <param name="start">Starts the node in the new system.</param>
    /// <param name="work">Runs while the new node leads.</param>
    public static async Task Serves(ActorSystem first, Func<ActorSystem, RaftGroup> start, Func<Task> work)
    {
        var folder = Directory.CreateTempSubdirectory("akkaraft-joining-");
        var member = RaftMember.Parse($"2=127.0.0.1:{FreePort.Next()}");
        var second = ActorSystem.Create(first.Name, ConfigurationFactory.ParseString($$"""
            akka.remote.dot-netty.tcp.port = {{member.Address.Split(':')[1]}}
            akka.raft { node-id = "2", members = [], join = on, data-dir = "{{folder.FullName.Replace('\\', '/')}}" }
            """).WithFallback(first.Settings.Config));
        try
        {
            var client = Raft.Get(first).Group(start(second).Settings.GroupId.Value).Client;
            await client.AddMember(member, timeout: Patience);
            await Eventually.Holds("node 2 leads", async () => await TryTransfer(client, member.Id), Patience);
            await work();
        }
        finally
        {
            await Task.WhenAll(first.Terminate(), second.Terminate());
            folder.Delete(recursive: true);
        }
    }

    static async Task<bool> TryTransfer(RaftClient client, NodeId to)
    {
        try
        {
            return (await client.TransferLeadership(to, Patience)).Node == to;
        }
        catch (LeadershipTransferException)
        {
            return false;
        }
    }
}

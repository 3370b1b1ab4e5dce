using Akka.Persistence;
using Akka.Persistence.Query;
using AkkaRaft.Persistence;
using AkkaRaft.Samples.Hashmap;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>An ActorSystem in the test's process whose journal is a cluster of <see cref="JournalNode"/>.</summary>
internal sealed class JournalClient(HashmapCluster cluster, string requestTimeout = "20s", string more = "")
    : IAsyncDisposable
{
    public ActorSystem System { get; } = ActorSystem.Create("writers", ConfigurationFactory.ParseString($$"""
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = remote }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
        akka.persistence.raft { mode = client, group = {{JournalNode.Group}}, request-timeout = {{requestTimeout}} }
        akka.raft.client {
          cluster-id = {{HashmapApp.App.Name}}
          system-name = {{HashmapApp.App.Name}}
          contact-points = [{{string.Join(',', cluster.Nodes.Select(node => $"\"{node}\""))}}]
        }
        {{more}}
        """).WithFallback(RaftPersistence.DefaultConfig()));

    public RaftReadJournal Queries => System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier);

    /// <returns>The actor, and a task that completes when a failure has stopped it.</returns>
    public (IActorRef Actor, Task Stopped) StartScribe(int writer, Recovery? recovery = null)
    {
        var stopped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        return (System.ActorOf(Props.Create(typeof(Scribe), writer, recovery ?? Recovery.Default, stopped)),
            stopped.Task);
    }

    public async ValueTask DisposeAsync() => await System.Terminate();
}

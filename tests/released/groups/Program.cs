using Akka.Configuration;
using AkkaRaft;
using AkkaRaft.Coordination;
using AkkaRaft.Persistence;
using AkkaRaft.Released;

var (group, data, target) = (args[0], args[1], Path.Combine(args[2], args[0]));
var isJournal = group == "persistence";
var system = ActorSystem.Create("released", ConfigurationFactory.ParseString($$"""
    akka { loglevel = WARNING, actor.provider = remote, coordinated-shutdown.run-by-clr-shutdown-hook = off }
    akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 4741 }
    akka.raft {
      cluster-id = released, group = {{group}}, node-id = "1", members = ["1=127.0.0.1:4741"]
      data-dir = "{{data}}"
      max-payload-size = 4MiB
      client.request-timeout = 60s
    }
    """).WithFallback(isJournal ? RaftPersistence.DefaultConfig() : Raft.RemotingConfig()));
var node = isJournal
    ? Raft.Get(system).Group(group)
    : Raft.Get(system).Start(Props.Create(() => new CoordinationMachine()), RaftSettings.Create(system));
await node.WhenReady;

// The backup takes a snapshot, so the first round is in a snapshot and the second in the log.
await Write(round: 1);
await node.Client.Backup($"{target}.backup");
await File.WriteAllLinesAsync($"{target}.backup.txt", await Read(withChanges: false));
await Write(round: 2);
await File.WriteAllLinesAsync($"{target}.txt", await Read(withChanges: true));

// A clean stop would put all entries into a snapshot.
Environment.Exit(0);

Task Write(int round) =>
    isJournal ? JournalContent.Write(system, round) : CoordinationContent.Write(node.Client, round);

Task<List<string>> Read(bool withChanges) =>
    isJournal ? JournalContent.Read(system) : CoordinationContent.Read(node.Client, withChanges);

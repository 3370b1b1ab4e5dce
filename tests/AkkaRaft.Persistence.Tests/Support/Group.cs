namespace AkkaRaft.Persistence.Tests.Support;

/// <summary>ActorSystems on loopback that are nodes or clients of one persistence group, by HOCON alone.</summary>
internal sealed class Group(int size = 1, string hocon = "") : IAsyncDisposable
{
    /// <summary>For a busy machine.</summary>
    public const string Patient = """
        akka { loglevel = OFF, stdout-loglevel = OFF }
        akka.persistence.raft.request-timeout = 20s
        """;

    readonly int[] _ports = [.. Enumerable.Range(0, size).Select(_ => FreePort.Next())];
    readonly List<ActorSystem> _systems = [];

    public DirectoryInfo Folder { get; } = Directory.CreateTempSubdirectory("akkaraft-persistence-");

    public string Members => string.Join(',', _ports.Select((port, place) => $"\"{place + 1}=127.0.0.1:{port}\""));

    public static RaftGroup NodeOf(ActorSystem system) => Raft.Get(system).Group("persistence");

    /// <summary>Until the result is disposed, the node commits commands but does not apply them.</summary>
    public static IDisposable PauseMachine(ActorSystem system)
    {
        var machine = Descendants(((ExtendedActorSystem)system).SystemGuardian)
            .Single(actor => actor.Underlying.Props.Type == typeof(PersistenceMachine));
        machine.Suspend();
        return new Pause(machine);
    }

    public ActorSystem Node(int id = 1, string more = "") => Start(ConfigOf(id, more));

    /// <summary>Lets the tool find the group when it runs in <see cref="Folder"/>, as beside a service.</summary>
    public void WriteAppSettings() => File.WriteAllText(Path.Combine(Folder.FullName, "appsettings.json"),
        $$"""{ "Raft": { "ClusterId": "test", "GroupId": "persistence", "ContactPoints": [{{Members}}] } }""");

    public ActorSystem Client(string more = "") => Start(ClientConfig(more));

    public Config ClientConfig(string more = "") => ConfigurationFactory.ParseString($$"""
        akka.persistence.raft.mode = client
        akka.remote.dot-netty.tcp.port = {{FreePort.Next()}}
        """).WithFallback(ConfigOf(1, more));

    /// <summary>A node's system in which nothing starts by itself.</summary>
    public ActorSystem Idle(int id = 1, string more = "") => Node(id, $"akka.extensions = []\n{more}");

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        Folder.Delete(recursive: true);
    }

    static IEnumerable<ActorRefWithCell> Descendants(IActorRef actor) => actor is ActorRefWithCell parent
        ? parent.Children.SelectMany(Descendants).Prepend(parent)
        : [];

    Config ConfigOf(int id, string more) => ConfigurationFactory.ParseString($$"""
        {{Patient}}
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{_ports[id - 1]}} }
        akka.raft {
          cluster-id = test
          node-id = {{id}}
          members = [{{Members}}]
          data-dir = "{{Path.Combine(Folder.FullName, $"{id}").Replace('\\', '/')}}"
        }
        {{hocon}}
        {{more}}
        """).WithFallback(RaftPersistence.DefaultConfig());

    ActorSystem Start(Config config)
    {
        _systems.Add(ActorSystem.Create("test", config));
        return _systems[^1];
    }

    sealed class Pause(ActorRefWithCell machine) : IDisposable
    {
        public void Dispose() => machine.Resume();
    }
}

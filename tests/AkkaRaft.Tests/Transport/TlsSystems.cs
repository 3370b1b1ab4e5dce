using Akka.Actor.Setup;
using Akka.Event;

namespace AkkaRaft.Tests.Transport;

internal sealed class TlsSystems : IAsyncDisposable
{
    readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("akkaraft-tls-");
    readonly List<ActorSystem> _systems = [];

    public TlsSystems()
    {
        Authority = new TestAuthority(_folder.FullName, "authority");
        Foreign = new TestAuthority(_folder.FullName, "foreign");
    }

    public string Folder => _folder.FullName;

    public TestAuthority Authority { get; }

    public TestAuthority Foreign { get; }

    /// <summary>On loopback, and without TLS unless a secret or certificates are added.</summary>
    public static string WithAdapter => $"""
        {Remoting(0)}
        akka.remote.adapters.raft-tls = "AkkaRaft.Tls.TlsAdapterProvider,AkkaRaft"
        akka.remote.dot-netty.tcp.applied-adapters = ["raft-tls"]
        """;

    public string Hocon(TestCertificate certificate, string? authority = null, string more = "") => $$"""
        {{WithAdapter}}
        akka.raft.tls {
          certificate = "{{certificate.Certificate}}", private-key = "{{certificate.Key}}"
          authority = "{{authority ?? Authority.File}}"
          {{more}}
        }
        """;

    /// <summary>Akka.Remote's own transport.</summary>
    public const string Akkas =
        "\nakka.remote.dot-netty.tcp.transport-class = \"Akka.Remote.Transport.DotNetty.TcpTransport,Akka.Remote\"";

    /// <summary>Without TLS, over plain sockets.</summary>
    public static string Remoting(int port) => $$"""
        akka { loglevel = INFO, stdout-loglevel = OFF, log-dead-letters = off }
        akka.loggers = ["{{typeof(Lines.Writer).AssemblyQualifiedName}}"]
        akka.actor.provider = remote
        akka.remote { retry-gate-closed-for = 50ms, log-remote-lifecycle-events = off }
        akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}}, tcp-reuse-addr = off }
        akka.remote.dot-netty.tcp.transport-class = "AkkaRaft.Sockets.SocketTransport, AkkaRaft"
        """;

    public (ExtendedActorSystem System, Lines Lines) Start(string hocon, TimeProvider? time = null,
        string name = "tls", string? secret = null)
    {
        var lines = new Lines();
        var setup = BootstrapSetup.Create().WithConfig(ConfigurationFactory.ParseString(hocon)).And(lines);
        if (time is not null) setup = setup.And(RaftSetup.Create().WithTimeProvider(time));
        if (secret is not null) setup = setup.And(new RaftSecretSetup(secret));
        var system = ActorSystem.Create(name, setup);
        _systems.Add(system);
        return ((ExtendedActorSystem)system, lines);
    }

    public RaftSettingsException Refusal(string hocon, string? secret = null)
    {
        try
        {
            Start(hocon, secret: secret);
        }
        catch (Exception failed)
        {
            for (var cause = failed; cause is not null; cause = cause.InnerException)
            {
                if (cause is RaftSettingsException refusal) return refusal;
            }

            throw;
        }

        throw new InvalidOperationException("It has started.");
    }

    public static string Echo(ExtendedActorSystem system)
    {
        system.ActorOf(Props.Create(() => new EchoActor()), "echo");
        return $"{system.Provider.DefaultAddress}/user/echo";
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_systems.Select(system => system.Terminate()));
        Authority.Dispose();
        Foreign.Dispose();
        _folder.Delete(recursive: true);
    }

    sealed class EchoActor : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}

/// <summary>Logged warnings and errors, and all messages of AkkaRaft.</summary>
internal sealed class Lines : Setup
{
    readonly Lock _lock = new();
    readonly List<string> _all = [];

    public IReadOnlyList<string> All
    {
        get
        {
            lock (_lock) return [.. _all];
        }
    }

    public Task Has(params string[] texts) => Eventually.Holds(
        $"a line with {string.Join(" and ", texts)}; there are: {string.Join(" | ", All)}",
        () => All.Any(line => texts.All(line.Contains)), TimeSpan.FromSeconds(60));

    void Add(string line)
    {
        lock (_lock) _all.Add(line);
    }

    internal sealed class Writer : ReceiveActor
    {
        public Writer()
        {
            var lines = Context.System.Settings.Setup.Get<Lines>().Value;
            Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
            Receive<LogEvent>(e => lines.Add($"{e.LogLevel()} {e.Message}"));
        }
    }
}

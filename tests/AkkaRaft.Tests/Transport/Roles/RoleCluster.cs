using System.Threading.Channels;
using Akka.Actor.Setup;
using AkkaRaft.Serialization;
using AkkaRaft.Tests.Groups;

namespace AkkaRaft.Tests.Transport.Roles;

public sealed record FileAway(string Name, byte[] Content) : IRaftCommand<int>;

public sealed record Fetch(string Name, byte[] Padding) : IRaftQuery<byte[]>;

public sealed class Cabinet : TransactionalStateMachine
{
    public Cabinet()
    {
        var (files, names) = (Table<string, byte[]>("files"), ChangeFeed<string>("names"));
        Command((FileAway file) =>
        {
            files[file.Name] = file.Content;
            names.Publish(file.Name);
            return file.Content.Length;
        });
        Query((Fetch fetch) => files.TryGetValue(fetch.Name, out var content) ? content : []);
    }
}

/// <summary>Nodes with TLS on loopback, and other systems with certificates of any role.</summary>
internal sealed class RoleCluster : IAsyncDisposable
{
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    readonly int _count;
    readonly Dictionary<int, Lines> _lines = [];

    public RoleCluster(int nodes, string mode = "enforce", string more = "")
    {
        (_count, Nodes) = (nodes, new LocalCluster(nodes));
        File.WriteAllText(DenyList, "");
        Nodes.Configure($$"""
            {{Tls.Hocon(Tls.Authority.Issue("node", roles: ["node"]), more: $"roles = {mode}")
                .Replace(", port = 0", "", StringComparison.Ordinal)}}
            akka.raft { tls.deny-list = "{{DenyList}}", max-payload-size = 1MiB, client.max-payload-size = 1MiB }
            """);
        Nodes.Configure(more);
    }

    public TlsSystems Tls { get; } = new();

    public LocalCluster Nodes { get; }

    public string DenyList => Path.Combine(Tls.Folder, "denied.txt");

    public Lines LogOf(int node) => _lines[node];

    public ExtendedActorSystem SystemOf(int node) => (ExtendedActorSystem)Nodes.SystemOf(node);

    public RaftGroup Start(int node)
    {
        var system = Nodes.NewSystem(node, ActorSystemSetup.Create(_lines[node] = new Lines()));
        return Nodes.Groups[node] = Raft.Get(system).Start(Props.Create<Cabinet>(), RaftSettings.Create(system));
    }

    public async Task StartAll()
    {
        for (var node = 1; node <= _count; node++) Start(node);
        for (var node = 1; node <= _count; node++) await Nodes.UsesNewestFormat(node);
    }

    /// <summary>Only a node's certificate names the host.</summary>
    public TestCertificate Issue(string name, string role) =>
        Tls.Authority.Issue(name, role == "node" ? "127.0.0.1" : "elsewhere.invalid", roles: [role]);

    public Visitor Visit(string role, string name = "visitor") => Visit(Issue(name, role));

    public Visitor Visit(TestCertificate certificate, string mode = "enforce", string more = "", string name = "tls")
    {
        var (system, lines) = Tls.Start($"{Tls.Hocon(certificate, more: $"roles = {mode}")}\n{more}", name: name);
        RegisteredSerializers.Ensure(system);
        return new Visitor(system, lines, RaftClient.Create(system, RaftClientSettings.Default
            .WithClusterId(new ClusterId("test")).WithSystemName("tally").WithMaxPayloadSize(1 << 20)
            .WithRequestTimeout(Patience).WithContactPoints(
                Enumerable.Range(1, _count).Select(node => RaftMember.Parse($"{node}={Nodes.AddressOf(node)}")))));
    }

    public async ValueTask DisposeAsync()
    {
        await Nodes.DisposeAsync();
        await Tls.DisposeAsync();
    }
}

internal sealed record Visitor(ExtendedActorSystem System, Lines Log, RaftClient Client)
{
    /// <summary>Keeps trying to connect until the log has the texts, and must get no answer.</summary>
    public async Task KnocksUntil(Lines log, params string[] texts)
    {
        using var end = new CancellationTokenSource();
        var status = Client.GetStatus(new NodeId("1"), cancellationToken: end.Token);
        await log.Has(texts);
        await end.CancelAsync();
        await Should.ThrowAsync<OperationCanceledException>(status);
    }
}

/// <summary>An actor that keeps what it gets.</summary>
internal sealed class Recorder
{
    readonly Channel<Envelope> _got = Channel.CreateUnbounded<Envelope>();

    public IActorRef Actor { get; private set; } = ActorRefs.Nobody;

    /// <summary>The path with its system's address.</summary>
    public string Path { get; private set; } = "";

    /// <summary>Of the message that <see cref="Next"/> has returned last.</summary>
    public IActorRef LastSender { get; private set; } = ActorRefs.Nobody;

    public bool IsEmpty => _got.Reader.Count == 0;

    /// <summary>Starts an actor of the application or, with a group, one in the place of its node.</summary>
    public static async Task<Recorder> Start(ExtendedActorSystem system, string? group = null)
    {
        var recorder = new Recorder();
        var got = recorder._got;
        if (group is null) system.ActorOf(Props.Create(() => new Keeper(got)));
        else system.SystemActorOf(Props.Create(() => new Parent(got)), $"raft-{group}");
        recorder.Actor = (IActorRef)await recorder.Next();
        recorder.Path = recorder.Actor.Path.ToStringWithAddress(system.Provider.DefaultAddress);
        return recorder;
    }

    public void Send(ExtendedActorSystem system, string to, object message) =>
        system.Provider.ResolveActorRef(to).Tell(message, Actor);

    public async Task<object> Next()
    {
        var next = await _got.Reader.ReadAsync().AsTask().WaitAsync(RoleCluster.Patience);
        LastSender = next.Sender;
        return next.Message;
    }

    /// <summary>All that arrives before a marker. Messages between two systems keep their order.</summary>
    public async Task<List<object>> Before(Predicate<object> isMarker)
    {
        List<object> got = [];
        for (var next = await Next(); !isMarker(next); next = await Next()) got.Add(next);
        return got;
    }

    sealed class Keeper(Channel<Envelope> got) : UntypedActor
    {
        protected override void PreStart() => got.Writer.TryWrite(new(Self, Self));

        protected override void OnReceive(object message) => got.Writer.TryWrite(new(message, Sender));
    }

    sealed class Parent(Channel<Envelope> got) : UntypedActor
    {
        protected override void PreStart() => Context.ActorOf(Props.Create(() => new Keeper(got)), "node");

        protected override void OnReceive(object message) => Unhandled(message);
    }
}

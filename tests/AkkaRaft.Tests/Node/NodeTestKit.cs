using Akka.TestKit.Configs;
using Akka.TestKit.Xunit2;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Node;

/// <summary>A real RaftNode among probes; time passes only on the test's command.</summary>
public abstract class NodeTestKit : TestKit
{
    const int Voters = 3;

    static readonly Akka.Configuration.Config Patient =
        Akka.Configuration.ConfigurationFactory.ParseString("akka.test.single-expect-default = 20s");

    static readonly MachineStarted OfTexts = new([typeof(string)], [typeof(string)], []);

    static readonly Capabilities Agreed = new MachineTypes(OfTexts, new TextCodec()).Capabilities;

    ulong _entropy;

    protected NodeTestKit(ITestOutputHelper output)
        : base(Patient.WithFallback(TestConfigs.TestSchedulerConfig), output: output)
    {
        TermJournal = CreateTestProbe("term-journal");
        LogJournal = CreateTestProbe("log-journal");
        Machine = CreateTestProbe("machine");
        Group = CreateTestProbe("group");
        Client = CreateTestProbe("client");
        Peers = Enumerable.Range(2, Voters - 1).ToDictionary(id => Address(id), id => CreateTestProbe($"peer-{id}"));
        foreach (var peer in Peers.Values) peer.IgnoreMessages(message => message is ClockRequest);
    }

    protected TestProbe TermJournal { get; }

    protected TestProbe LogJournal { get; }

    private protected bool LogJournalLingers { get; set; }

    protected TestProbe Machine { get; }

    protected TestProbe Group { get; }

    protected TestProbe Client { get; }

    private protected Dictionary<string, TestProbe> Peers { get; }

    private protected MachineStarted Declared { get; set; } = OfTexts;

    private protected INodeObserver? Observer { get; set; }

    private protected AddressFile? Addresses { get; set; }

    private protected JournalClaim Claim { get; set; } = new();

    private protected static readonly ClusterId Cluster = new("test");

    private protected static readonly GroupId GroupName = new("default");

    private protected static string Address(int id) => $"127.0.0.1:{4000 + id}";

    private protected static NodeId Node(int id) => new(id.ToString());

    private protected static RaftSettings Settings(int voters) =>
        RaftSettings.Create(Akka.Configuration.ConfigurationFactory.ParseString($$"""
        cluster-id = test
        node-id = "1"
        members = [{{string.Join(", ", Enumerable.Range(1, voters).Select(id => $"\"{id}={Address(id)}\""))}}]
        data-dir = unused
        max-format = 7   # a switch would put an entry of its own between those that a test expects
        journal { restart-backoff-min = 200ms, restart-backoff-max = 1s, max-restarts = 2 }
        """));

    private protected IActorRef StartNode(RaftSettings settings, Func<string, ICanTell>? nodeAt = null,
        string? address = null)
    {
        var options = new RaftNodeOptions
        {
            Settings = settings,
            Address = address ?? settings.Self!.Address,
            Machine = Relay.Props(Machine),
            TermJournal = Relay.Props(TermJournal),
            LogJournal = Relay.Props(LogJournal, () => LogJournalLingers),
            Codec = new TextCodec(),
            NodeAt = nodeAt ?? (address => Peers[address].Ref),
            Reconnect = Reconnected.Add,
            ReconnectAfter = ReconnectAfter,
            TrafficWith = _ => Traffic(),
            Time = new SchedulerTime((TestScheduler)Sys.Scheduler, () => _stoodStill),
            Entropy = () => ++_entropy,
            Observer = Observer,
            DataPath = "the test's probes",
            Addresses = Addresses,
            Claim = Claim,
        };
        var props = RaftNode.Props(options).WithDispatcher(CallingThreadDispatcher.Id);
        Sys.ActorOf(Props.Create(() => new ParentOf(props, Group)).WithDispatcher(CallingThreadDispatcher.Id))
            .Tell("child", Client);
        return Client.ExpectMsg<IActorRef>();
    }

    private protected void Recover(RaftSettings settings, long term = 0, params LogEntry[] log)
    {
        var identity = Identity(settings);
        TermJournal.Send(Child("term-journal"), new TermJournalRecovered(identity, new Term(term), null));
        LogJournal.Send(Child("log-journal"), new LogJournalRecovered(identity.Storage, log));
        MachineStarts();
    }

    private protected void MachineStarts()
    {
        Machine.ExpectMsg<StartMachine>();
        Machine.Send(Child("machine"), Declared);
    }

    private protected static NodeIdentity Identity(RaftSettings settings) => new(
        settings.ClusterId, settings.GroupId, settings.NodeId, new StorageId("00000000000000aa00000000000000bb"),
        new Configuration(settings.Members.Select(member => new Member(member.Id, member.Address))));

    private protected AppendToLog ExpectAppend() => LogJournal.ExpectMsg<Write>().Effect.ShouldBeOfType<AppendToLog>();

    private protected AppendToLog CommitNoOp()
    {
        var noop = ExpectAppend();
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, noop.Entries[^1].Id)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"), new EntriesApplied(noop.Entries[^1].Index, []));
        return noop;
    }

    /// <summary>In a group of three, with node 2.</summary>
    private protected void CommitNoOpWithPeer(IActorRef node)
    {
        var noop = ExpectAppend();
        var last = noop.Entries[^1].Id;
        LogJournal.Send(Child("log-journal"), new Written(new EntriesPersisted(noop.WriteId, last)));
        node.Tell(FromPeer(2, AppendEntriesReply.Accepted(Node(2), last.Term, 0, last.Index, last.Index)));
        Machine.ExpectMsg<ApplyEntries>();
        Machine.Send(Child("machine"), new EntriesApplied(last.Index, []));
    }

    private protected IActorRef Child(string kind) =>
        Relays.Last(relay => relay.Path.Name.StartsWith(kind, StringComparison.Ordinal));

    private protected List<IActorRef> Relays { get; } = [];

    /// <summary>Addresses whose connections the node has closed.</summary>
    protected List<string> Reconnected { get; } = [];

    protected TimeSpan ReconnectAfter { get; set; }

    protected Func<long?> Traffic { get; set; } = () => 0;

    /// <summary>The process pauses: the clock goes on, and no timer fires.</summary>
    protected void StandsStill(int milliseconds) => _stoodStill += TimeSpan.FromMilliseconds(milliseconds);

    TimeSpan _stoodStill;

    protected void Advance(int milliseconds) =>
        ((TestScheduler)Sys.Scheduler).Advance(TimeSpan.FromMilliseconds(milliseconds));

    private protected static ProposeBatch Proposals(params (long Id, string Text)[] commands) =>
        new(Cluster, GroupName,
            [.. commands.Select(command => new ClientRequest(command.Id, TextCodec.Of(command.Text)))]);

    private protected static PeerMessage FromPeer(int id, RaftMessage message, string cluster = "test",
        uint initialMembers = 0) => new(
        new PeerHeader(new ClusterId(cluster), GroupName, Node(1), Node(id), new StorageId("cc"), Address(id), 1,
            initialMembers), message);

    /// <summary>The LogJournal has not confirmed the no-op.</summary>
    private protected IActorRef StartLeader(RaftSettings settings, Func<string, ICanTell>? nodeAt = null)
    {
        var node = StartNode(settings, nodeAt);
        OpenChildren();
        Recover(settings, term: 4);
        Group.ExpectMsg<NodeIsReady>();
        for (var i = 0; i < 60 && !TermJournal.HasMessages; i++)
        {
            Advance(25);
            if (settings.Members.Count > 1) Answer(node, ElectionKind.PreVote);
        }

        var stood = TermJournal.ExpectMsg<Write>().Effect.ShouldBeOfType<PersistTerm>();
        TermJournal.Send(Child("term-journal"), new Written(new TermPersisted(stood.Term, stood.VotedFor)));
        if (settings.Members.Count > 1) Answer(node, ElectionKind.Vote);
        return node;
    }

    private protected void OpenChildren()
    {
        foreach (var probe in new[] { TermJournal, LogJournal, Machine }) Relays.Add(probe.ExpectMsg<Opened>().Relay);
    }

    private protected void Answer(IActorRef node, ElectionKind kind)
    {
        foreach (var (address, probe) in Peers)
        {
            while (probe.HasMessages)
            {
                if (probe.ReceiveOne() is PeerMessage { Message: VoteRequest request } && request.Kind == kind)
                {
                    var id = int.Parse(address.Split(':')[1]) - 4000;
                    node.Tell(FromPeer(id,
                        new VoteReply(Node(id), request.Term, kind, request.Round, VoteRefusal.None)));
                }
            }
        }
    }

    /// <summary>Forwards between the node and a probe in a child's place.</summary>
    internal sealed class Relay(IActorRef probe, Func<bool> lingers) : UntypedActor
    {
        public static Props Props(TestProbe probe, Func<bool>? lingers = null) =>
            Akka.Actor.Props.Create(() => new Relay(probe.Ref, lingers ?? (() => false)))
                .WithDispatcher(CallingThreadDispatcher.Id);

        protected override void PreStart() => probe.Tell(new Opened(Self));

        protected override void OnReceive(object message)
        {
            switch (message)
            {
                case Exception thrown when Sender.Equals(probe):
                    throw thrown;
                // Or the leader would put an agreement between the entries that a test expects.
                case EntriesApplied { Agreed: null } applied:
                    Context.Parent.Tell(applied with { Agreed = Agreed }, Self);
                    break;
                case FinishJournal:
                    probe.Tell(message);
                    if (!lingers()) Context.Stop(Self);
                    break;
                default:
                    if (Sender.Equals(probe)) Context.Parent.Tell(message, Self);
                    else probe.Forward(message);
                    break;
            }
        }
    }

    internal sealed record Opened(IActorRef Relay) : INoSerializationVerificationNeeded;

    sealed class ParentOf : UntypedActor
    {
        readonly IActorRef _group;
        readonly IActorRef _child;
        readonly StopStrategy _strategy = new();

        public ParentOf(Props child, IActorRef group)
        {
            _group = group;
            _child = Context.Watch(Context.ActorOf(child, "node"));
        }

        protected override SupervisorStrategy SupervisorStrategy() => _strategy;

        protected override void OnReceive(object message)
        {
            if (message is "child") Sender.Tell(_child);
            else if (message is Terminated gone) _group.Tell(new Ended(_strategy.TakeCause(gone.ActorRef)));
            else _group.Forward(message);
        }
    }

    internal sealed record Ended(Exception? Thrown) : INoSerializationVerificationNeeded;

    sealed class SchedulerTime(TestScheduler scheduler, Func<TimeSpan> stoodStill) : TimeProvider
    {
        readonly DateTimeOffset _start = scheduler.Now;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => (scheduler.Now - _start + stoodStill()).Ticks;

        public override DateTimeOffset GetUtcNow() => scheduler.Now + stoodStill();
    }

    /// <summary>"unreadable" cannot be read.</summary>
    internal sealed class TextCodec : IPayloadCodec
    {
        public static Payload Of(string text) => new(1, "text", System.Text.Encoding.UTF8.GetBytes(text));

        public void Admit(IEnumerable<Type> types)
        {
        }

        public Payload Encode(object value, int format) => Of((string)value);

        public object Decode(Payload payload)
        {
            var text = System.Text.Encoding.UTF8.GetString(payload.Bytes.Span);
            return text == "unreadable"
                ? throw new PayloadUnreadableException(1, "text", "Payload \"unreadable\" cannot be read.") : text;
        }

        public DecodedPayload Inspect(Payload payload) => Decode(payload) is var text && text is "newer"
            ? new(text, IsOfOtherVersion: true, [new UnknownMember("Shop.Find, Shop", "AlsoSold")])
            : new(text);
    }
}

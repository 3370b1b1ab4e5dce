namespace AkkaRaft.Tests.Journals;

/// <summary>Stands for one process of a node.</summary>
internal sealed class JournalHost : IDisposable
{
    static readonly Config Quietly = ConfigurationFactory.ParseString(
        "akka.loglevel = WARNING\nakka.log-dead-letters = off\nakka.test.single-expect-default = 20s");

    readonly Akka.TestKit.Xunit2.TestKit _kit;

    public JournalHost(Config config)
    {
        System = ActorSystem.Create("journals", config.WithFallback(TestEventSerializer.Binding).WithFallback(Quietly));
        _kit = new Akka.TestKit.Xunit2.TestKit(System);
        Node = _kit.CreateTestProbe();
    }

    public ActorSystem System { get; }

    public TestProbe Node { get; }

    public (IActorRef Term, IActorRef Log, TermJournalRecovered TermState,
        LogJournalRecovered LogState) Recover(JournalOptions options, NodeId? node = null)
    {
        var term = Node.ChildActorOf(
            TermJournal.Props(JournalTestKit.Cluster, JournalTestKit.Group, node ?? JournalTestKit.ThisNode, options));
        var termState = Node.ExpectMsg<TermJournalRecovered>(TimeSpan.FromSeconds(30));
        var log = Node.ChildActorOf(
            LogJournal.Props(JournalTestKit.Cluster, JournalTestKit.Group, node ?? JournalTestKit.ThisNode, options));
        return (term, log, termState, Node.ExpectMsg<LogJournalRecovered>(TimeSpan.FromSeconds(30)));
    }

    public (IActorRef Term, IActorRef Log) FirstStart(JournalOptions options)
    {
        var (term, log, termState, logState) = Recover(options);
        if (termState.Identity is not null || logState.Storage is not null)
            throw new InvalidOperationException("The journals are not new.");
        term.Tell(new StoreIdentity(JournalTestKit.Identity));
        Node.ExpectMsg<IdentityStored>();
        log.Tell(new CreateLog(JournalTestKit.Storage));
        Node.ExpectMsg<LogCreated>();
        return (term, log);
    }

    public void Dispose()
    {
        if (!System.Terminate().Wait(TimeSpan.FromSeconds(20)))
            throw new TimeoutException("The actor system did not end within 20 s.");
        _kit.Dispose();
    }
}

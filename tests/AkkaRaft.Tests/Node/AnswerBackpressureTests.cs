using Akka.Remote;

namespace AkkaRaft.Tests.Node;

/// <summary>Akka.Remote would keep all their answers in memory.</summary>
public sealed class AnswerBackpressureTests(ITestOutputHelper output) : NodeTestKit(output)
{
    const int ValueBytes = 60_000;
    const int MostBytes = 2_000_000;

    TestProbe? _barrier;

    static readonly RaftSettings Bounded = Settings(1).WithMaxInflightAnswerBytes(MostBytes);

    [Theory, InlineData(ReadConsistency.Linearizable), InlineData(ReadConsistency.Local)]
    public void A_stalled_client_gets_only_its_share_and_the_rest_when_it_resumes(ReadConsistency consistency)
    {
        var node = StartLeader(Bounded);
        CommitNoOp();
        var (stopped, far) = FarClient(1);

        Ask(node, far, 200, new QueryOptions(consistency)
            { MaxStaleness = consistency == ReadConsistency.Local ? TimeSpan.FromSeconds(1) : null });
        Serve();

        stopped.Answers.Count.ShouldBeInRange(1, (MostBytes / ValueBytes / 2) + 2);
        while (stopped.TakeAll(node)) Serve();
        stopped.Answers.Order().ShouldBe(Enumerable.Range(0, 200).Select(i => (long)i));
    }

    [Theory, InlineData(Formats.Oldest, false), InlineData(Formats.Newest, true)]
    public void Replies_are_packed_only_for_a_client_that_reads_that(int highestFormat, bool isPacked)
    {
        var node = StartLeader(Settings(1));
        CommitNoOp();
        var (client, far) = FarClient(1);
        ClientRequest[] queries = [new(1, TextCodec.Of("small")), new(2, TextCodec.Of("small"))];

        node.Tell(new QueryBatch(Cluster, GroupName, queries) { HighestFormat = highestFormat }, far);
        Serve(valueBytes: 1);

        client.Probe.ExpectMsg<Wrapped>().Message.ShouldBeOfType<ClientReplyBatch>().IsPacked.ShouldBe(isPacked);
    }

    [Fact]
    public void A_hundred_stalled_clients_block_no_other()
    {
        var node = StartLeader(Bounded.WithMaxInflightAnswerBytes(20_000_000));
        CommitNoOp();
        for (var i = 1; i <= 100; i++) Ask(node, FarClient(i).Ref, 200);
        Serve();

        var (other, far) = FarClient(101);
        Ask(node, far, 200);
        Serve();
        while (other.TakeAll(node)) Serve();

        other.Answers.Count.ShouldBe(200);
        _clients.Sum(client => client.Bytes).ShouldBeLessThan(20_000_000
            + (100 * (ValueBytes + ClientConnections.MinProbeInterval)) + (200 * (ValueBytes + 1000)));
    }

    [Fact]
    public void Queries_of_a_long_stalled_client_are_abandoned_in_favor_of_others()
    {
        var node = StartLeader(Bounded.WithMaxPendingReads(100));
        CommitNoOp();
        var (stopped, far) = FarClient(1);
        Ask(node, far, 100);
        Serve();
        var answered = stopped.Answers.Count;

        for (var i = 0; i < 11_000 / 25; i++) Advance(25);
        Settle();

        stopped.GivenUp.Count.ShouldBe(100 - answered);
        stopped.Answers.Count.ShouldBe(answered);
        while (stopped.TakeAll(node)) Serve();
        Ask(node, far, 100);
        Serve();
        while (stopped.TakeAll(node)) Serve();
        stopped.Answers.Count.ShouldBe(answered + 100);
    }

    [Fact]
    public void Results_beyond_a_clients_share_are_reported_as_unavailable()
    {
        var node = StartLeader(Bounded);
        CommitNoOp();
        var (stopped, far) = FarClient(1);

        for (var i = 0; i < 100; i++)
        {
            node.Tell(Proposals((i, "a")), far);
            Serve();
        }

        stopped.Answers.Count.ShouldBeInRange(1, (MostBytes / ValueBytes / 2) + 2);
        stopped.Unavailable.Count.ShouldBe(100 - stopped.Answers.Count);
        while (stopped.TakeAll(node))
        {
        }

        node.Tell(Proposals((100, "a")), far);
        Serve();
        stopped.Answers.ShouldContain(100);
    }

    /// <summary>Idle connections are forgotten meanwhile.</summary>
    [Fact]
    public void Queries_that_waited_for_long_before_they_could_run_count_like_others()
    {
        var node = StartLeader(Bounded);
        var (stopped, far) = FarClient(1);
        Ask(node, far, 200);
        for (var i = 0; i < 1050 / 25; i++) Advance(25);
        stopped.Answers.ShouldBeEmpty();

        Serve();

        stopped.Answers.Count.ShouldBeInRange(1, (MostBytes / ValueBytes / 2) + 2);
        while (stopped.TakeAll(node)) Serve();
        stopped.Answers.Count.ShouldBe(200);
    }

    /// <summary>Akka.Remote drops messages while a connection is broken.</summary>
    [Fact]
    public void A_lost_probe_is_retried()
    {
        var node = StartLeader(Bounded);
        CommitNoOp();
        var (client, far) = FarClient(1);
        Ask(node, far, 100);
        Serve();
        client.LoseQuestions();

        for (var i = 0; i < 2000 / 25; i++) Advance(25);
        while (client.TakeAll(node)) Serve();

        client.Answers.Count.ShouldBe(100);
    }

    [Fact]
    public void A_closed_connection_releases_its_share()
    {
        var node = StartLeader(Bounded);
        CommitNoOp();
        var (gone, far) = FarClient(1);
        Ask(node, far, 200);
        Serve();
        var before = gone.Answers.Count;

        Sys.EventStream.Publish(
            new DisassociatedEvent(new Address("akka.tcp", "nodes", "127.0.0.1", 4001), far.Path.Address, false));
        Ask(node, far, 200);
        Serve();

        gone.Answers.Count.ShouldBeInRange(before * 2 - 1, before * 2 + 1);
    }

    readonly List<Taker> _clients = [];

    static void Ask(IActorRef node, IActorRef client, int queries, QueryOptions? terms = null) =>
        node.Tell(new QueryBatch(Cluster, GroupName, [.. Enumerable.Range(0, queries)
            .Select(i => new ClientRequest(i, TextCodec.Of("big")))]) { Options = terms ?? QueryOptions.AtLeader }, client);

    (Taker Taker, IActorRef Ref) FarClient(int number)
    {
        var taker = new Taker(CreateTestProbe($"far-{number}"));
        _clients.Add(taker);
        return (taker, new FarRef(taker.Probe, new RootActorPath(new Address("akka.tcp", "clients", "10.0.1.1", 5000
            + number)) / "user" / "client", ((ExtendedActorSystem)Sys).Provider));
    }

    void Serve(int valueBytes = ValueBytes)
    {
        var value = TextCodec.Of(new string('x', valueBytes));
        while (true)
        {
            if (LogJournal.HasMessages)
            {
                var write = ExpectAppend();
                LogJournal.Send(Child("log-journal"),
                    new Written(new EntriesPersisted(write.WriteId, write.Entries[^1].Id)));
            }
            else if (Machine.HasMessages)
            {
                object answer = Machine.ReceiveOne() switch
                {
                    RunQueries run => new QueriesAnswered(
                        [.. run.Queries.Select(query => new QueryAnswered(query.ReadId, LogIndex.Zero, value, null))]),
                    ApplyEntries apply => new EntriesApplied(apply.Entries[^1].Entry.Index, [.. apply.Entries.Where(
                        each => each.WantsResult).Select(each => new EntryResult(each.Entry.Id, value, null))]),
                    var other => throw new InvalidOperationException($"The machine got {other}."),
                };
                Machine.Send(Child("machine"), answer);
            }
            else
            {
                Settle();
                if (!LogJournal.HasMessages && !Machine.HasMessages) return;
            }
        }
    }

    // Akka may run the node on another thread while it watches EventStream subscribers.
    void Settle()
    {
        _barrier ??= CreateTestProbe("barrier");
        Sys.ActorSelection(Child("machine").Path.Parent).Tell(new Identify(1), _barrier.Ref);
        _barrier.ExpectMsg<ActorIdentity>(TimeSpan.FromSeconds(20));
    }

    sealed class Taker(TestProbe probe)
    {
        readonly List<long> _answers = [];
        readonly List<long> _givenUp = [];
        readonly List<long> _unavailable = [];
        readonly Queue<Identify> _questions = new();
        long _bytes;

        public TestProbe Probe => probe;

        public List<long> Answers => Look(_answers);

        public List<long> GivenUp => Look(_givenUp);

        public List<long> Unavailable => Look(_unavailable);

        public long Bytes => Look(_answers).Count >= 0 ? _bytes : 0;

        /// <summary>Akka answers the probes among the messages.</summary>
        public bool TakeAll(IActorRef node)
        {
            Look(_answers);
            if (_questions.Count == 0) return false;
            while (_questions.TryDequeue(out var question)) node.Tell(new ActorIdentity(question.MessageId, probe.Ref),
                probe.Ref);
            return true;
        }

        public void LoseQuestions()
        {
            Look(_answers);
            _questions.Clear();
        }

        List<long> Look(List<long> wanted)
        {
            while (probe.HasMessages)
            {
                var message = ((Wrapped)probe.ReceiveOne()).Message;
                if (message is Identify question) _questions.Enqueue(question);
                else if (message is ClientReplyBatch batch) batch.Replies.ToList().ForEach(Note);
            }

            return wanted;
        }

        void Note(ClientReply reply)
        {
            _bytes += reply.Value?.Size ?? 0;
            (reply.Outcome switch
            {
                ClientOutcome.Ok => _answers,
                ClientOutcome.Unknown => _givenUp,
                ClientOutcome.ResultUnavailable => _unavailable,
                _ => throw new InvalidOperationException(reply.ToString()),
            }).Add(reply.RequestId);
        }
    }

    // A probe would answer Identify by itself.
    sealed record Wrapped(object Message) : INoSerializationVerificationNeeded;

    sealed class FarRef(TestProbe probe, ActorPath path, IActorRefProvider provider) : MinimalActorRef
    {
        public override ActorPath Path => path;

        public override IActorRefProvider Provider => provider;

        protected override void TellInternal(object message, IActorRef sender) =>
            probe.Ref.Tell(new Wrapped(message), sender);
    }
}

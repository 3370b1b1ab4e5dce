using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Outbox handlers that hang or crash their process, and an outbox that does not drain.</summary>
public sealed class OutboxContainmentTests : IDisposable
{
    const string Fatal = "fatal";
    const string Hangs = "hangs";

    readonly List<(object Message, int Attempt)> _attempts = [];
    SimulatedCluster _cluster = null!;
    int? _dying;
    bool _isFixed;

    (long Messages, long Failed) Outbox =>
        _cluster.Leader is { } leader && _cluster.AllNodes[leader - 1].View.Actions() is { Outbox: var outbox }
            ? (outbox.Rows.Count, outbox.Failed)
            : (-1, -1);

    public void Dispose() => _cluster?.Dispose();

    [Fact]
    public void A_hung_receiver_does_not_delay_another_outbox()
    {
        Start(1);
        _cluster.SendUntilDone(new Post([.. Enumerable.Repeat(Hangs, 100)]));

        _cluster.SendUntilDone(new Packet());
        _cluster.RunFor(1.Seconds());

        _attempts.Count(attempt => attempt.Message is Packet).ShouldBe(1);
        _attempts.Count(attempt => attempt.Message is Card).ShouldBe(64);
    }

    [Theory, InlineData(3, 1), InlineData(4, 35)]
    public void After_crashes_a_hung_receiver_delays_another_outbox_by_one_timeout_at_most(int crashes, int seconds)
    {
        Start(1);
        _cluster.SendUntilDone(new Post([.. Enumerable.Repeat(Hangs, 16)]));
        for (var crash = 0; crash < crashes; crash++)
        {
            _cluster.RunUntil(new Condition("an attempt", _ => _attempts.Count > 0));
            _cluster.Crash(1);
            _attempts.Clear();
            _cluster.Restart(1);
        }

        _cluster.SendUntilDone(new Packet());
        _cluster.RunFor(seconds.Seconds());

        _attempts.Count(attempt => attempt.Message is Packet).ShouldBe(1);
    }

    [Theory, InlineData(1, 0), InlineData(3, 0), InlineData(3, 7)]
    public void Only_the_message_that_crashes_its_process_becomes_a_dead_letter(int nodes, int place)
    {
        Start(nodes, settings => settings.WithOutboxMaxAttempts(1));
        _cluster.Send(new Post([.. Enumerable.Range(0, 40).Select(at => at == place ? Fatal : $"{at}")]));

        var crashes = 0;
        for (; crashes < 10; crashes++)
        {
            _cluster.RunUntil(new Condition("a crash, or the end", _ => _dying is not null || Outbox == (1, 1)));
            if (_dying is not { } node) break;
            _dying = null;
            _cluster.Crash(node);
            _cluster.Restart(node);
        }

        crashes.ShouldBe(5);
        _attempts.Last(attempt => attempt.Message is Card { Text: Fatal }).Attempt.ShouldBe(4);
        ((Office)_cluster.AllNodes[_cluster.Leader!.Value - 1].Machine!).Errors.Keys.ShouldBe([Fatal]);
        _isFixed = true;
        _cluster.World.ClientAt(1).Run(client => _ = client.RetryOutbox(RaftSelection.Failed));
        _cluster.RunUntil(new Condition("it is delivered", _ => Outbox == (0, 0)));
    }

    [Theory, InlineData("transfer"), InlineData("partition"), InlineData("disk")]
    public void Failovers_that_the_process_survives_make_no_dead_letter(string cause)
    {
        Start(cause == "disk" ? 1 : 3, settings => settings.WithOutboxMaxAttempts(1).WithOutboxTimeout(600.Seconds()));
        _cluster.SendUntilDone(new Post([Hangs, Hangs]));

        for (var round = 0; round < 8; round++)
        {
            _cluster.RunFor(1.Seconds());
            _attempts.Clear();
            var leader = _cluster.Leader!.Value;
            if (cause == "transfer") _cluster.TransferLeadership((leader % 3) + 1);
            else if (cause == "partition") _cluster.Isolate(leader);
            else FailOneWrite();
            _cluster.RunUntil(new Condition("the next leader runs both at once", _ => _attempts.Count == 2));
            _cluster.Heal();
        }

        Outbox.ShouldBe((2, 0));

        void FailOneWrite()
        {
            _cluster.AllNodes[0].Disk.Data.Log.FailProbability = 1;
            _cluster.Send(new Post([]));
            _cluster.RunFor(100.Milliseconds());
            _cluster.AllNodes[0].Disk.Data.Log.FailProbability = 0;
        }
    }

    [Fact]
    public void No_concurrency_pauses_delivery()
    {
        Start(1, settings => settings.WithOutboxMaxConcurrent(0));

        _cluster.SendUntilDone(new Post([Fatal]));
        _cluster.RunFor(60.Seconds());

        _attempts.ShouldBeEmpty();
        Outbox.ShouldBe((1, 0));
    }

    [Fact]
    public void Timers_wait_while_the_outbox_is_full()
    {
        Start(1, settings => settings.WithOutboxMaxMessages(5));

        _cluster.SendUntilDone(new Subscribe());
        _cluster.RunFor(20.Seconds());

        Outbox.ShouldBe((5, 0));
        _isFixed = true;
        _cluster.RunUntil(new Condition("the timer fires again", _ => _attempts.Count > 20), 60.Seconds());
    }

    void Start(int nodes, Func<RaftSettings, RaftSettings>? change = null)
    {
        _cluster = new SimulatedCluster(1, new ClusterOptions
            { Nodes = nodes, StateMachine = () => new Office(), Settings = change ?? (settings => settings) });
        _cluster.Actions.Script = Deliver;
        _cluster.Start();
        _cluster.RunUntil(Conditions.LeaderElected);
    }

    void Deliver(AkkaRaft.TestKit.Cluster.SimulatedNode node, OutboxAttempt attempt)
    {
        _attempts.Add((attempt.Message, attempt.Context.Attempt));
        if (!_isFixed && attempt.Message is Card { Text: Fatal or Hangs } card)
        {
            if (card.Text == Fatal) _dying = node.Number;
            return;
        }

        _cluster.World.Kernel.After(50.Milliseconds(), (ulong)_attempts.Count, node.Host, () =>
        {
            _cluster.Actions.OnReceived(attempt.Context.IdempotencyKey);
            attempt.End(null, null);
        });
    }

    public sealed record Post(string[] Texts);

    public sealed record Subscribe;

    public sealed record Card(string Text);

    public sealed record Packet;

    public sealed class Office : TableStateMachine
    {
        public Office()
        {
            Errors = Table<string, string>("errors");
            var cards = Outbox<Card>((card, error) => Errors[card.Text] = error);
            var parcels = Outbox<Packet>();
            Command((Post post) => Array.ForEach(post.Texts, text => cards.Send(new Card(text))));
            Command((Packet packet) => parcels.Send(packet));
            Command((Subscribe _) => Every(TimeSpan.FromSeconds(1), "news", new Post([Hangs])));
        }

        public Table<string, string> Errors { get; }
    }
}

using System.Diagnostics.CodeAnalysis;
using System.Runtime.Serialization;

namespace AkkaRaft.Tests.Groups;

/// <summary>Mistakes in an application's code, each of which may fail only its own request.</summary>
public sealed class FaultyCodeTests : IAsyncLifetime, IOutboxHandler<int>
{
    // 100 MB in all. A sequence that is really endless would end the test run if a limit were missing.
    const int ManyLines = 1000;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);
    static readonly string Line = new('x', 100_000);

    readonly LocalCluster _cluster = new(1, more: "akka.raft.outbox.max-attempts = 1");
    Func<object?> _code = () => null;
    RaftGroup _group = null!;
    int _enumerated;

    public enum Place { Result, Row, Timer, Message, Change, Delivery }

    public static TheoryData<bool, string> Mistakes => new()
    {
        { true, "width" }, { true, "message" }, { true, "trace" }, { true, "chain" }, { true, "text" },
        { false, "width" }, { false, "message" }, { false, "chain" },
    };

    [Theory, MemberData(nameof(Mistakes))]
    public async Task An_exception_fails_only_its_command_and_can_be_logged(bool isTransactional, string mistake)
    {
        await Start(isTransactional, () => Make(mistake));
        var published = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        _group.System.EventStream.Subscribe(_group.System.ActorOf(Props.Create<Listener>(published)),
            typeof(Events.CommandFailed));

        await Should.ThrowAsync<CommandFailedException>(() => _group.Propose(new Run(Place.Result), Patience));

        (await _group.Query(new Runs(), timeout: Patience)).ShouldBe(0);
        (await published.Task.WaitAsync(Patience)).ToString().Length.ShouldBeLessThan(100_000);
    }

    [Fact]
    public async Task A_message_that_throws_fails_only_its_query_request_or_delivery()
    {
        await Start(isTransactional: true, () => Make("message"));

        (await Should.ThrowAsync<QueryFailedException>(() => _group.Query<object>(new Ask(), timeout: Patience)))
            .Message.ShouldContain(nameof(NoMessageException));
        await Should.ThrowAsync<CommandRejectedException>(() => _group.Propose(new Undecodable(), Patience));
        (await FailedDelivery()).ShouldContain(nameof(NoMessageException));
    }

    [Theory]
    [InlineData(true, Place.Result), InlineData(true, Place.Row), InlineData(true, Place.Timer)]
    [InlineData(true, Place.Message), InlineData(true, Place.Change), InlineData(false, Place.Row)]
    public async Task A_command_fails_when_its_lazy_value_reaches_the_limit(bool isTransactional, Place place)
    {
        await Start(isTransactional, () => new Document(Lines()));

        (await Should.ThrowAsync<CommandFailedException>(() => _group.Propose(new Run(place), Patience)))
            .Message.ShouldContain("MiB");

        _enumerated.ShouldBeLessThan(ManyLines);
        (await _group.Query(new Runs(), timeout: Patience)).ShouldBe(0);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_lazy_answer_or_deterministic_result_ends_at_the_limit(bool isQuery)
    {
        await Start(isTransactional: false, Lines);

        await Should.ThrowAsync<ResultUnavailableException>(() => isQuery
            ? _group.Query<object>(new Ask(), timeout: Patience)
            : _group.Propose<object>(new Run(Place.Result), Patience));

        _enumerated.ShouldBeLessThan(ManyLines);
    }

    [Fact]
    public async Task A_lazy_command_of_a_client_or_of_an_outbox_handler_ends_at_the_limit()
    {
        await Start(isTransactional: true, () => new Document(Lines()));

        await Should.ThrowAsync<CommandRejectedException>(() => _group.Propose(new Document(Lines()), Patience));
        (await FailedDelivery()).ShouldContain("MiB");

        _enumerated.ShouldBeLessThan(ManyLines);
    }

    [Fact]
    public async Task A_timer_whose_handler_gets_no_memory_is_held_and_not_lost()
    {
        await Start(isTransactional: true, () => Make("memory"));

        await _group.Propose(new RunByTimer(), Patience);

        await Eventually.Holds("a held timer", () => _group.GetStatus(), status => status.Actions.HeldTimers == 1,
            Patience);
    }

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    async Task IAsyncLifetime.DisposeAsync() => await _cluster.DisposeAsync();

    Task<object?> IOutboxHandler<int>.Deliver(int message, OutboxContext context, CancellationToken cancellation) =>
        Task.FromResult(_code());

    static string Make(string mistake) => mistake switch
    {
        "width" => "1".PadLeft(int.MaxValue),
        "memory" => throw new InsufficientMemoryException(),
        "message" => throw new NoMessageException(),
        "trace" => throw new IOException("outer", new NoTraceException()),
        "text" => throw new IOException(Line + Line),
        _ => throw Enumerable.Range(0, 2000).Aggregate(new IOException(), (inner, _) => new("again", inner)),
    };

    IEnumerable<string> Lines()
    {
        for (var i = 0; i < ManyLines; i++, _enumerated++) yield return Line;
    }

    async Task<string> FailedDelivery()
    {
        await _group.Propose(new Run(Place.Delivery), Patience);
        await Eventually.Holds("a failure", () => _group.GetStatus(), status => status.Actions.FailedMessages == 1);
        return (await _group.Client.ListOutbox().SingleAsync()).Error!;
    }

    async Task Start(bool isTransactional, Func<object?> code)
    {
        var system = _cluster.NewSystem(1);
        _group = _cluster.Groups[1] = Raft.Get(system).Start(
            Props.Create(isTransactional ? typeof(Transactional) : typeof(Deterministic), _code = code),
            RaftSettings.Create(system), new OutboxHandlers().Add(this).Add(new Shredder()));
        await _cluster.UsesNewestFormat(1);
    }

    public sealed record Run(Place Place);

    public sealed record RunByTimer;

    public sealed record Ask;

    public sealed record Runs : IRaftQuery<int>;

    public sealed record Document(IEnumerable<string> Lines);

    public sealed record Undecodable
    {
        [OnDeserialized]
        void Check(StreamingContext context) => throw new NoMessageException();
    }

    [SuppressMessage("Design", "CA1065", Justification = "This is the mistake under test.")]
    public sealed class NoMessageException : Exception
    {
        public override string Message => throw new NoMessageException();
    }

    public sealed class NoTraceException : Exception
    {
        public override string StackTrace => throw new NotSupportedException();
    }

    public sealed class Transactional : TransactionalStateMachine
    {
        public Transactional(Func<object?> code)
        {
            var (runs, rows) = (Cell("runs", 0), Table<int, Document>("rows"));
            var (deliveries, messages, changes) = (Outbox<int>(), Outbox<Document>(), ChangeFeed<Document>("changes"));
            Command((Run run) =>
            {
                runs.Value++;
                if (run.Place == Place.Row) rows[1] = (Document)code()!;
                if (run.Place == Place.Timer) After(TimeSpan.Zero, "timer", code()!);
                if (run.Place == Place.Message) messages.Send((Document)code()!);
                if (run.Place == Place.Change) changes.Publish((Document)code()!);
                if (run.Place == Place.Delivery) deliveries.Send(1);
                return run.Place == Place.Result ? code() : null;
            });
            Command((RunByTimer _) => After(TimeSpan.Zero, "timer", new Run(Place.Result)));
            Command((Document _) => { });
            Command((Undecodable _) => { });
            Query((Ask _) => code());
            Query((Runs _) => runs.Value);
        }
    }

    public sealed class Deterministic : TableStateMachine
    {
        public Deterministic(Func<object?> code)
        {
            var (runs, rows) = (Cell("runs", 0), Table<int, Document>("rows"));
            Command((Run run) =>
            {
                runs.Value++;
                return run.Place == Place.Row ? rows[1] = (Document)code()! : code();
            });
            Query((Ask _) => code());
            Query((Runs _) => runs.Value);
        }
    }

    sealed class Shredder : IOutboxHandler<Document>
    {
        public Task<object?> Deliver(Document message, OutboxContext context, CancellationToken cancellationToken) =>
            Task.FromResult<object?>(null);
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(TaskCompletionSource<Exception> published) =>
            Receive<Events.CommandFailed>(failed => { published.TrySetResult(failed.Cause); });
    }
}

using AkkaRaft.Consensus;
using AkkaRaft.Simulation.Tests.Cluster;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Machines;

public sealed class RefusalTests
{
    static readonly Problem OfMail = new("mail");

    public sealed record Problem(string Field);

    public sealed record Write(bool IsLazy = false) : IRaftCommand<IEnumerable<int>>;

    public sealed record Read(bool IsLazy = false) : IRaftQuery<IEnumerable<int>>;

    public sealed record Writes : IRaftQuery<int>;

    public sealed record WriteLater;

    public sealed record Idle;

    public sealed record ReturnUnregistered;

    public class DomainException(string name) : Exception("That is invalid.")
    {
        public string Field => name;
    }

    public sealed class TooShortException() : DomainException("mail");

    public sealed class TakenException() : DomainException("mail");

    public sealed class Thrower : TransactionalStateMachine
    {
        public Thrower(Func<Exception> error, Func<DomainException, IEnumerable<Problem>>? map = null,
            bool refusesAll = false)
        {
            var writes = Cell("writes", 0);
            if (map is null) Refuse((DomainException e) => new Problem(e.Field), status: 400);
            else Refuse(map, status: 400);
            Refuse<TakenException>(status: 409);
            if (refusesAll) Refuse<Exception>(status: 418);
            Command((Write c) =>
            {
                writes.Value++;
                return Throw(c.IsLazy);
            });
            Command((WriteLater _) => After(1.Seconds(), "later", new Write()));
            Command((Idle _) => { });
            Command((ReturnUnregistered _) => new { Anonymous = true });
            Query((Read q) => Throw(q.IsLazy));
            Command((string _) => FeedPosition.ToString());
            Query((Writes _) => writes.Value);

            IEnumerable<int> Throw(bool isLazy) =>
                isLazy ? Enumerable.Range(0, 2).Select(i => i == 0 ? i : throw error()) : throw error();
        }
    }

    public sealed class Misdeclared : TransactionalStateMachine
    {
        public Misdeclared(string mistake)
        {
            Refuse<DomainException>(mistake == "from 400 to 599" ? 200 : 400);
            if (mistake == "twice") Refuse<DomainException>();
            if (mistake == "a refusal already") Refuse<RequestRefusedException>();
            Refuse((TakenException e) => e);
        }
    }

    public sealed class Deterministic : TableStateMachine
    {
        public Deterministic() =>
            Command((WriteLater _) => throw new RequestRefusedException("Gone.") { Status = 410 });
    }

    [Fact]
    public void A_declared_exception_is_a_typed_refusal_and_is_rolled_back()
    {
        foreach (var error in ErrorsOf(() => new Thrower(() => new DomainException("mail"))))
        {
            var refusal = error.ShouldBeOfType<RequestRefusedException>();
            (refusal.Message, refusal.Status, refusal.Detail).ShouldBe(("That is invalid.", 400, OfMail));
            refusal.TryGetDetail(out Problem? problem).ShouldBeTrue();
            problem.ShouldBe(OfMail);
            refusal.TryGetDetail(out int _).ShouldBeFalse();
        }
    }

    [Fact]
    public void The_declaration_of_the_nearest_base_type_applies()
    {
        ShouldRefuse(() => new Thrower(() => new TooShortException(), refusesAll: true), 400, OfMail);
        ShouldRefuse(() => new Thrower(() => new TakenException()), 409, null);
        ShouldFail(() => new Thrower(() => new FormatException("a bug", new TakenException())), "");
    }

    [Fact]
    public void The_exception_of_an_awaited_task_is_unwrapped() =>
        ShouldRefuse(() => new Thrower(() => new AggregateException(new TooShortException())), 400, OfMail);

    [Fact]
    public void A_thrown_refusal_keeps_its_own_status_and_detail() => ShouldRefuse(
        () => new Thrower(() => new RequestRefusedException("No.") { Status = 409, Detail = "x" }, refusesAll: true),
        409, "x");

    [Fact]
    public void A_faulty_mapper_fails_only_its_request_and_is_named()
    {
        ShouldFail(() => new Thrower(() => new TooShortException(), _ => throw new TakenException()), "to Refuse");
        ShouldFail(() => new Thrower(() => new RequestRefusedException("No.") { Detail = new { X = 1 } }), "detail");
    }

    [Theory, InlineData(20), InlineData(int.MaxValue)]
    public void A_huge_or_endless_detail_is_omitted_and_the_status_stays(int kilobytes)
    {
        var problems = Enumerable.Repeat(new Problem(new string('x', 1000)), kilobytes);
        foreach (var error in ErrorsOf(() => new Thrower(() => new TooShortException(), _ => problems)))
        {
            var refusal = error.ShouldBeOfType<RequestRefusedException>();
            (refusal.Status, refusal.Detail).ShouldBe((400, null));
            refusal.Message.ShouldContain("exceed 16 KiB");
        }
    }

    [Fact]
    public void A_broad_declaration_hides_no_fault_of_the_service()
    {
        ShouldFail(() => new Thrower(() => new TypeLoadException("missing"), refusesAll: true), "missing");
        ShouldFail(() => new Thrower(() => new IncompatibleStateException("newer"), refusesAll: true), "newer");
        using var tester = new MachineTester<Thrower>(() => new Thrower(() => new TakenException(), refusesAll: true));
        Record.Exception(() => tester.Apply(new ReturnUnregistered())).ShouldBeOfType<CommandFailedException>();
        Record.Exception(() => tester.Apply("misuse")).ShouldBeOfType<CommandFailedException>();
    }

    [Fact]
    public void The_declared_exception_of_a_timer_is_a_refusal()
    {
        using var tester = new MachineTester<Thrower>(() => new Thrower(() => new TakenException()));
        tester.Apply(new WriteLater());

        Should.Throw<RequestRefusedException>(() => tester.AdvanceTime(1.Seconds()));
        tester.Timers().ShouldBeEmpty();
    }

    [Theory]
    [InlineData("from 400 to 599"), InlineData("twice"), InlineData("a refusal already"), InlineData("TakenException")]
    public void A_wrong_declaration_fails_at_the_start(string mistake) =>
        Should.Throw<ArgumentException>(() => new MachineTester<Misdeclared>(() => new Misdeclared(mistake)))
            .Message.ShouldContain(mistake);

    [Theory, InlineData(0), InlineData(1), InlineData(2), InlineData(3)]
    public void A_remote_client_and_one_in_any_node_get_the_detail(int node)
    {
        using var cluster = Start(() => new Thrower(() => new TooShortException()));
        if (node > 0) cluster.MoveClient(1, node);

        RefusalOf(cluster, cluster.Propose(new Write())).ShouldBe((400, OfMail));
        RefusalOf(cluster, cluster.Query(new Read(), read: new(ReadConsistency.Linearizable, node)))
            .ShouldBe((400, OfMail));
    }

    [Theory, InlineData(false, 1000), InlineData(true, 1000), InlineData(true, 40)]
    public void A_retry_is_answered_from_the_session_which_keeps_at_least_the_status(bool fromSnapshot, int bytes)
    {
        var runs = 0;
        using var cluster = Start(() => new Thrower(() => new DomainException($"run {++runs}")),
            settings => settings.WithSnapshotEntries(fromSnapshot ? 2 : 1000).WithMaxSessionResultBytes(bytes));

        var retried = LostReply.Propose(cluster, new Write(), filler: new Idle(), fromSnapshot);

        RefusalOf(cluster, retried).ShouldBe((400, bytes == 1000 ? new Problem("run 1") : null));
        runs.ShouldBe(1);
    }

    [Fact]
    public void A_deterministic_command_has_its_status()
    {
        using var cluster = Start(() => new Deterministic());

        RefusalOf(cluster, cluster.Propose(new WriteLater())).ShouldBe((410, null));
    }

    static SimulatedCluster Start(Func<RaftStateMachine> make, Func<RaftSettings, RaftSettings>? settings = null)
    {
        var cluster = new SimulatedCluster(seed: 1,
            new ClusterOptions { Clients = 2, StateMachine = make, Settings = settings ?? (same => same) });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        return cluster;
    }

    static (int Status, object? Detail) RefusalOf(SimulatedCluster cluster, SimulatedOperation operation)
    {
        cluster.RunUntil(operation.Ended);
        var refusal = operation.Refusal.ShouldNotBeNull(operation.Result!.Error);
        return (refusal.Status, refusal.Detail);
    }

    static void ShouldRefuse(Func<Thrower> make, int status, object? detail)
    {
        foreach (var refusal in ErrorsOf(make).Select(error => error.ShouldBeOfType<RequestRefusedException>()))
            (refusal.Status, refusal.Detail).ShouldBe((status, detail));
    }

    static void ShouldFail(Func<Thrower> make, string text) => ErrorsOf(make).ShouldAllBe(error =>
        error is RaftException && !(error is RequestRefusedException) && error.Message.Contains(text));

    /// <summary>The errors of a command and a query, each thrown by the handler and by a lazy result.</summary>
    static Exception?[] ErrorsOf(Func<Thrower> make)
    {
        using var tester = new MachineTester<Thrower>(make);
        Exception?[] errors =
        [
            Record.Exception(() => tester.Apply(new Write())),
            Record.Exception(() => tester.Apply(new Write(IsLazy: true).WithIdempotencyKey("a"))),
            Record.Exception(() => tester.Query(new Read())),
            Record.Exception(() => tester.Query(new Read(IsLazy: true))),
        ];
        tester.Query(new Writes()).ShouldBe(0);
        return errors;
    }
}

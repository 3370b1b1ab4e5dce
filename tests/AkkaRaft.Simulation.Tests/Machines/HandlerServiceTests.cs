using Microsoft.Extensions.DependencyInjection;

namespace AkkaRaft.Simulation.Tests.Machines;

public sealed class HandlerServiceTests
{
    readonly List<Work> _made = [];

    public sealed record Use(bool Throws = false) : IRaftCommand<IEnumerable<bool>>;

    public sealed record Look(bool Throws = false) : IRaftQuery<IEnumerable<bool>>;

    public sealed record UseLater;

    public sealed record Greet;

    public sealed record Greeting(string Text);

    /// <summary>Not IDisposable, so a scope that is disposed synchronously would throw.</summary>
    public sealed class Work(Task disposal) : IAsyncDisposable
    {
        public bool IsDisposed { get; private set; }

        public ValueTask DisposeAsync()
        {
            IsDisposed = true;
            return new ValueTask(disposal);
        }
    }

    public sealed class Worker : TransactionalStateMachine
    {
        public Worker()
        {
            Refuse<InvalidOperationException>();
            Command((Use c, Work work, IServiceProvider scope) => IsUsable(work, scope.GetService<Work>(), c.Throws));
            Query((Look q, Work work, Work same) => IsUsable(work, same, q.Throws));
            Command((UseLater _) => After(1.Seconds(), "later", new Use()));
        }

        static IEnumerable<bool> IsUsable(Work work, Work? same, bool throws)
        {
            yield return throws ? throw new InvalidOperationException("No.") : !work.IsDisposed && work == same;
        }
    }

    public sealed class Custom : TransactionalStateMachine
    {
        public Custom(Delegate handler, int transactionalSince = 1, int since = 1) : base(transactionalSince)
        {
            Version(2);
            Command(handler, since);
        }
    }

    [Theory, InlineData("ends"), InlineData("hangs"), InlineData("throws")]
    public void Each_run_has_one_scope_until_its_lazy_result_is_serialized(string disposal)
    {
        var services = Provider(disposal == "ends" ? Task.CompletedTask
            : disposal == "hangs" ? new TaskCompletionSource().Task : Task.FromException(new IOException()));
        using var tester = new MachineTester<Worker> { Services = services };

        tester.Apply(new Use()).ShouldBe([true]);
        tester.Query(new Look()).ShouldBe([true]);
        Should.Throw<RequestRefusedException>(() => tester.Apply(new Use(Throws: true)));
        Should.Throw<RequestRefusedException>(() => tester.Query(new Look(Throws: true)));
        tester.Apply(new UseLater());
        tester.Restore(tester.Snapshot());
        tester.AdvanceTime(1.Seconds());

        _made.Select(work => work.IsDisposed).ShouldBe([true, true, true, true, true]);
    }

    [Fact]
    public void A_handler_without_services_does_not_touch_the_provider()
    {
        var services = Provider(Task.CompletedTask);
        using var tester = new MachineTester<Worker> { Services = services };
        services.Dispose();

        tester.Apply(new UseLater());

        tester.Timers().ShouldBe(["later"]);
    }

    [Fact]
    public void A_service_may_be_keyed_or_optional_and_the_result_type_is_registered()
    {
        using var services = new ServiceCollection().AddKeyedSingleton("en", "Hello").BuildServiceProvider();
        using var tester = new MachineTester<Custom>(() => new Custom(Handle)) { Services = services };

        tester.Apply(new Greet()).ShouldBe(new Greeting("Hello"));

        static Greeting Handle(Greet _, [FromKeyedServices("en")] string word, Work? absent = null) =>
            new($"{word}{absent}");
    }

    [Fact]
    public void A_missing_registration_is_found_at_the_start()
    {
        ErrorOf((Greet _, Greeting _) => 1).ShouldContain("Greeting, which is not registered");
        ErrorOf((Greet _, [FromKeyedServices("de")] Work _) => 1).ShouldContain("with the key \"de\", which is not");

        string ErrorOf(Delegate handler) => Should.Throw<InvalidOperationException>(() =>
            new MachineTester<Custom>(() => new Custom(handler)) { Services = Provider(Task.CompletedTask) }).Message;
    }

    [Fact]
    public void A_service_that_cannot_be_created_fails_its_request_and_is_no_refusal()
    {
        using var services = new ServiceCollection().AddScoped<Work>().BuildServiceProvider();
        using MachineTester<Worker> broken = new() { Services = services }, without = new();

        Should.Throw<QueryFailedException>(() => broken.Query(new Look())).Message.ShouldContain("cannot be created");
        Record.Exception(() => without.Apply(new Use())).ShouldBeOfType<CommandFailedException>()
            .Message.ShouldContain("set Services");
    }

    [Fact]
    public void A_timer_is_kept_if_a_service_of_its_handler_cannot_be_created()
    {
        using var services = new ServiceCollection().AddScoped<Work>().BuildServiceProvider();
        using var tester = new MachineTester<Worker> { Services = services };
        tester.Apply(new UseLater());

        Should.Throw<CommandFailedException>(() => tester.AdvanceTime(1.Seconds()));

        tester.Timers().ShouldBe(["later"]);
    }

    [Fact]
    public void A_handler_must_be_synchronous_and_run_only_on_the_leader()
    {
        ErrorOf(() => new Custom(async (Greet _, Work work) => await work.DisposeAsync())).ShouldContain("synchronous");
        ErrorOf(() => new Custom(() => 1)).ShouldContain("first parameter");
        ErrorOf(() => new Custom((Use _, Work _) => { })).ShouldContain("returns nothing");
        ErrorOf(() => new Custom((Greet _, Work _) => { }, transactionalSince: 2)).ShouldContain("since: 2");
        using var switched = new MachineTester<Custom>(() => new Custom((Greet _, Work _) => { }, 2, since: 2))
            { Services = Provider(Task.CompletedTask) };
        switched.Apply(new Greet()).ShouldBeNull();

        static string ErrorOf(Func<Custom> make) =>
            Should.Throw<ArgumentException>(() => new MachineTester<Custom>(make)).Message;
    }

    [Fact]
    public void In_a_simulated_cluster_only_the_leader_creates_a_commands_services()
    {
        using var cluster = new SimulatedCluster(seed: 1,
            new ClusterOptions { StateMachine = () => new Worker(), Services = Provider(Task.CompletedTask) });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);

        cluster.SendUntilDone(new Use());
        cluster.RunUntil(Conditions.Converged);

        _made.ShouldHaveSingleItem().IsDisposed.ShouldBeTrue();
    }

    ServiceProvider Provider(Task disposal) => new ServiceCollection().AddScoped(_ =>
    {
        _made.Add(new Work(disposal));
        return _made[^1];
    }).BuildServiceProvider(validateScopes: true);
}

using Akka.Actor.Dsl;
using Akka.Cluster.Sharding;
using Akka.Hosting;
using AkkaRaft.Samples.Ledger;
using AkkaRaft.TestKit;

namespace AkkaRaft.Persistence.Tests;

/// <summary>The crashes that the demo of samples/Ledger would hit only by luck.</summary>
public sealed class LedgerActorsTests
{
    static readonly Letter First = new(Guid.NewGuid(), "ann", "first");
    static readonly Letter Second = new(Guid.NewGuid(), "ann", "second");

    [Fact]
    public void A_name_has_one_owner_whose_repeated_claim_sets_no_second_reminder()
    {
        using var office = new MachineTester<BackOffice>();
        var reminded = new List<string>();

        office.Apply(new ClaimName("ann", "1"));
        Should.Throw<RequestRefusedException>(() => office.Apply(new ClaimName("ann", "2")));
        office.AdvanceTime(TimeSpan.FromMinutes(1));
        office.Apply(new ClaimName("ann", "1"));
        office.AdvanceTime(TimeSpan.FromMinutes(1));
        office.Deliver((EndTrial reminder) =>
        {
            reminded.Add(reminder.Customer);
            return null;
        });

        reminded.ShouldBe(["1"]);
    }

    [Fact]
    public void A_pending_loan_counts_against_the_fund_once_and_a_declined_one_is_given_back()
    {
        using var office = new MachineTester<BackOffice>();
        var first = new RequestLoan("1", "ann", BackOffice.Fund - 1);
        var second = new RequestLoan("2", "bob", 2);

        office.Apply(first);
        office.Apply(first).State.ShouldBe(LoanState.Pending);
        Should.Throw<RequestRefusedException>(() => office.Apply(first with { Amount = 1 }));
        Should.Throw<RequestRefusedException>(() => office.Apply(second)).Message.ShouldContain("only 1 left");

        office.Deliver((OfferLoan offer) => new SettleLoan(offer.Id, IsGranted: false)).ShouldBe(1);
        office.Apply(second);
        office.Deliver((OfferLoan offer) => new SettleLoan(offer.Id, IsGranted: true)).ShouldBe(1);

        var books = office.Query(new ReadBooks());
        books.Lent.ShouldBe(2);
        books.LatestLoans.Select(loan => loan.State).ShouldBe([LoanState.Granted, LoanState.Declined]);
    }

    [Fact, Slow]
    public async Task A_borrower_answers_a_repeated_offer_as_it_did_the_first_time()
    {
        await using var group = new Group();
        var system = group.Node();
        LoanDecided[] decisions = [new("1", Borrower.Limit, IsGranted: true), new("2", 1, IsGranted: false)];

        for (var incarnation = 0; incarnation < 2; incarnation++)
        {
            var borrower = system.ActorOf(Props.Create(() => new Borrower("ann")));
            foreach (var decision in decisions.Concat(decisions))
            {
                var offer = new OfferLoan(decision.Id, "ann", decision.Amount);
                (await borrower.Ask<LoanDecided>(offer, Entity.Patience)).ShouldBe(decision);
            }

            (await borrower.Ask<long>(new GetDebt("ann"), Entity.Patience)).ShouldBe(Borrower.Limit);
        }

        (await EventsOf(system, "borrower-ann")).ShouldBe(decisions);
    }

    [Fact, Slow]
    public async Task A_customer_stores_a_repeated_reminder_once()
    {
        await using var group = new Group();
        var system = group.Node();
        var office = new RequiredActor<BackOffice>(ActorRegistry.For(system));

        for (var incarnation = 0; incarnation < 2; incarnation++)
        {
            var customer = system.ActorOf(Props.Create(() => new Customer("1", office)));
            await customer.Ask<TrialEnded>(new EndTrial("1"), Entity.Patience);
        }

        (await EventsOf(system, "customer-1")).ShouldBe([new TrialEnded("1")]);
    }

    [Theory, Slow, InlineData(false), InlineData(true)]
    public async Task The_durable_queue_sends_a_letter_again_after_a_restart_and_it_is_stored_once(bool hasSnapshot)
    {
        await using var group = new Group();
        var system = Member(group, $"event-sourced-durable-queue.snapshot-every = {(hasSnapshot ? 1 : 1000)}");
        var post = system.ActorOf(Props.Create<Post>("post", system.DeadLetters));
        await post.Ask(First, Entity.Patience);
        if (hasSnapshot)
            await Eventually.Holds("a snapshot", () => new Entity(system, "post").State(), one => one.Snapshot != null);
        await post.GracefulStop(Entity.Patience);

        post = system.ActorOf(Props.Create<Post>("post", Region(system)));
        await Arrival(system, First);
        await Task.WhenAll(post.Ask(First, Entity.Patience), post.Ask(Second, Entity.Patience));

        (await Arrival(system, Second)).ShouldBe([First, Second]);
    }

    [Fact, Slow]
    public async Task The_post_works_again_after_an_outage_in_which_its_controller_gave_up()
    {
        await using var group = new Group();
        var system = Member(group, "durable-queue { request-timeout = 1s, retry-attempts = 1 }");
        var post = system.ActorOf(Props.Create<Post>("post", Region(system)));
        await Send(First);
        await Arrival(system, First);
        var controller = await system.ActorSelection(post.Path / "*").ResolveOne(Entity.Patience);

        using (Group.PauseMachine(system))
        {
            post.Tell(Second);
            await controller.WatchAsync().WaitAsync(Entity.Patience);
        }

        await Send(Second);
        (await Arrival(system, Second)).ShouldBe([First, Second]);

        Task Send(Letter letter) => Eventually.Holds("a queued letter", async () =>
            await Record.ExceptionAsync(() => post.Ask(letter, TimeSpan.FromSeconds(2))) is null);
    }

    static ActorSystem Member(Group group, string producer)
    {
        var system = group.Node(more: $$"""
            akka.actor.provider = cluster
            akka.reliable-delivery.producer-controller { {{producer}} }
            """);
        ClusterSharding.Get(system);   // loads the settings of sharded delivery
        return system;
    }

    static IActorRef Region(ActorSystem system)
    {
        var letterbox = system.ActorOf(Letterbox.PropsFor("ann", system));
        return system.ActorOf(actor =>
            actor.Receive<ShardingEnvelope>((envelope, _) => letterbox.Forward(envelope.Message)));
    }

    static Task<List<object>> Arrival(ActorSystem system, Letter letter) =>
        Eventually.Holds($"the {letter.Text} letter", () => EventsOf(system, "letterbox-ann"),
            all => all.Contains(letter));

    static async Task<List<object>> EventsOf(ActorSystem system, string id) =>
    [
        .. (await system.Queries().CurrentEventsByPersistenceId(id, 0, long.MaxValue).All(system))
            .Select(envelope => envelope.Event),
    ];
}

using System.Threading.Channels;
using AkkaRaft.Events;

namespace AkkaRaft.Tests.Groups;

public sealed class RefusedRequestTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>13 is a bug, and more than the balance is refused, both after the write.</summary>
    public sealed record Withdraw(int Amount) : IRaftCommand<int>;

    public sealed record Balance(string Account) : IRaftQuery<int>;

    public sealed class Transactional : TransactionalStateMachine
    {
        public Transactional()
        {
            var balance = Cell("balance", 100);
            Command((Withdraw withdraw) => Checked(balance.Value -= withdraw.Amount));
            Query((Balance of) => Shown(of, balance.Value));
        }
    }

    public sealed class Deterministic : TableStateMachine
    {
        public Deterministic()
        {
            var balance = Cell("balance", 100);
            Command((Withdraw withdraw) => Checked(balance.Value -= withdraw.Amount));
            Query((Balance of) => Shown(of, balance.Value));
        }
    }

    public sealed class InFields : RaftStateMachine
    {
        int _balance = 100;

        public InFields()
        {
            Command((Withdraw withdraw) => _balance = Checked(_balance - withdraw.Amount));
            Query((Balance of) => Shown(of, _balance));
        }
    }

    [Fact, Slow]
    public Task A_transactional_machine_rolls_a_refusal_back_and_reports_only_bugs() => Refuses<Transactional>();

    [Fact, Slow]
    public Task A_deterministic_machine_rolls_a_refusal_back_and_reports_only_bugs() => Refuses<Deterministic>();

    [Fact]
    public async Task A_machine_with_fields_refuses_a_command_only_if_partial_changes_are_allowed()
    {
        await using var cluster = new LocalCluster(1);
        var client = await cluster.StartAll<InFields>();
        await Should.ThrowAsync<RequestRefusedException>(() => client.Query(new Balance("bob"), timeout: Patience));
        _ = client.Propose(new Withdraw(101), Patience);
        (await cluster.Groups[1].WhenStopped.WaitAsync(Patience)).Cause!.Message.ShouldContain("by its result");
        await cluster.Stop(1);

        cluster.Configure("akka.raft.on-handler-error = fail-command");
        client = await cluster.StartAll<InFields>();

        var refused = await Should.ThrowAsync<RequestRefusedException>(
            () => client.Propose(new Withdraw(101), Patience));
        (refused.Message, refused.Outcome).ShouldBe(("Insufficient funds.", RaftOutcome.Unknown));
    }

    static async Task Refuses<TMachine>() where TMachine : RaftStateMachine, new()
    {
        await using var cluster = new LocalCluster(3);
        var leader = (await (await cluster.StartAll<TMachine>()).FindLeader(Patience)).Node;
        var client = cluster.Groups.First(node => $"{node.Key}" != leader.Value).Value.Client;
        var events = Channel.CreateUnbounded<CommandFailed>();
        foreach (var system in cluster.Groups.Keys.Select(cluster.SystemOf))
            system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(events))),
                typeof(CommandFailed));

        var refused = await Should.ThrowAsync<CommandFailedException>(
            () => client.Propose(new Withdraw(101), Patience));
        var unanswered = await Should.ThrowAsync<RequestRefusedException>(
            () => client.Query(new Balance("bob"), timeout: Patience));
        var bug = await Should.ThrowAsync<CommandFailedException>(() => client.Propose(new Withdraw(13), Patience));

        refused.ShouldBeOfType<RequestRefusedException>().IsSurelyNotApplied.ShouldBeTrue();
        (refused.Message, unanswered.Message).ShouldBe(("Insufficient funds.", "No such account."));
        bug.ShouldBeOfType<CommandFailedException>();
        var reported = await events.Reader.ReadAsync().AsTask().WaitAsync(Patience);
        reported.Entry.Index.ShouldBe(bug.Index);
        (await client.Query(new Balance("ann"), timeout: Patience)).ShouldBe(100);
    }

    static int Checked(int balance) => balance < 0 ? throw new RequestRefusedException("Insufficient funds.")
        : balance == 100 - 13 ? throw new InvalidOperationException("a bug") : balance;

    static int Shown(Balance of, int balance) =>
        of.Account == "ann" ? balance : throw new RequestRefusedException("No such account.");

    sealed class Listener : ReceiveActor
    {
        public Listener(Channel<CommandFailed> events) => Receive<CommandFailed>(one => events.Writer.TryWrite(one));
    }
}

using System.Threading.Channels;
using AkkaRaft.Events;

namespace AkkaRaft.Tests.Groups;

public sealed class FailedCommandsTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact, Slow]
    public async Task A_handler_that_throws_fails_its_command_and_the_group_serves_on()
    {
        await using var cluster = new LocalCluster(3);
        var client = await cluster.StartAll<Bank>();
        var events = Channel.CreateUnbounded<CommandFailed>();
        var system = cluster.SystemOf(2);
        system.EventStream.Subscribe(system.ActorOf(Props.Create(() => new Listener(events))), typeof(CommandFailed));
        await client.Propose(new Open("ann", 10), Patience);

        var failed = await Should.ThrowAsync<CommandFailedException>(
            () => client.Propose(new Transfer("ann", "bbo", 3), Patience));

        (failed.IsSurelyNotApplied, failed.ExceptionMessage)
            .ShouldBe((true, "The table \"accounts\" has no key \"bbo\"."));
        (await events.Reader.ReadAsync().AsTask().WaitAsync(Patience)).Entry.Index.ShouldBe(failed.Index);
        await client.Propose(new Open("bob", 0), Patience);
        (await client.Propose(new Transfer("ann", "bob", 3), Patience)).ShouldBe(3L);
        (await client.Query(new Balances(), timeout: Patience)).ShouldBe("[ann, 7][bob, 3]");
        (await client.Verify()).Divergence.ShouldBeNull();
    }

    [Fact, Slow]
    public async Task A_build_that_fixes_the_handler_does_not_apply_the_failed_command()
    {
        await using var cluster = new LocalCluster(3);
        await cluster.StartAll<Bank>();
        await cluster.Stop(3);
        var client = cluster.Groups[1].Client;
        await client.Propose(new Open("ann", 10), Patience);
        await Should.ThrowAsync<CommandFailedException>(() => client.Propose(new Transfer("ann", "bob", 3), Patience));
        var last = await client.ProposeDetailed(new Open("cy", 1), Patience);

        var late = cluster.Start<FixedBank>(3);

        var own = new ReadOptions { Consistency = ReadConsistency.Local, MinIndex = last.Index };
        (await late.Query(new Balances(), own, Patience)).ShouldBe("[ann, 10][cy, 1]");
    }

    [Fact, Slow]
    public async Task A_follower_whose_fixed_handler_has_applied_it_replays_its_log()
    {
        await using var cluster = new LocalCluster(3);
        var client = await cluster.StartAll<Bank>();
        await cluster.Stop(3);
        await client.Propose(new Open("ann", 10), Patience);
        var fixedNode = cluster.Start<FixedBank>(3);
        await fixedNode.WhenReady.WaitAsync(Patience);

        await Should.ThrowAsync<CommandFailedException>(() => client.Propose(new Transfer("ann", "bob", 3), Patience));

        await Eventually.Holds("equal replicas", () => client.Verify(), check => check.AreAllEqual);
        (await fixedNode.Query(new Balances(), ReadConsistency.Local, Patience)).ShouldBe("[ann, 10]");
    }

    [Fact]
    public async Task A_setting_ends_the_outage_of_a_machine_with_fields()
    {
        await using var cluster = new LocalCluster(1);
        var client = await cluster.StartAll<Tally>();
        await client.Propose<long>(new Increase(2), Patience);
        _ = client.Propose<long>(new Increase(13), Patience);
        (await cluster.Groups[1].WhenStopped.WaitAsync(Patience)).Cause!
            .Message.ShouldContain("on-handler-error = fail-command");
        await cluster.Stop(1);

        cluster.Configure("akka.raft.on-handler-error = fail-command");
        client = await cluster.StartAll<Tally>();

        var failed = await Should.ThrowAsync<CommandFailedException>(
            () => client.Propose<long>(new Increase(13), Patience));
        failed.Outcome.ShouldBe(RaftOutcome.Unknown);
        failed.Message.ShouldContain("What it changed before it threw stays");
        (await client.Propose<long>(new Increase(1), Patience)).ShouldBe(3);
    }

    [Fact, Slow]
    public async Task A_stopped_node_answers_a_sender_that_has_cached_its_former_actor()
    {
        await using var cluster = new LocalCluster(2);
        await cluster.StartAll<Tally>();
        var client = cluster.Groups[2].Client;
        var former = await cluster.SystemOf(2)
            .ActorSelection($"akka.tcp://tally@{cluster.AddressOf(1)}/system/raft-default/node").ResolveOne(Patience);
        await cluster.Groups[1].Stop();
        await Eventually.Holds("its successor",
            async () => (await client.Explain(new NodeId("1"), Patience)).WhyStopped is not null);

        var reply = await former.Ask<ExplainReply>(
            new ExplainRequest(client.Settings.ClusterId, client.Settings.GroupId), Patience);

        reply.Explanation.WhyStopped!.ShouldContain("has stopped");
    }

    sealed class Listener : ReceiveActor
    {
        public Listener(Channel<CommandFailed> events) => Receive<CommandFailed>(one => events.Writer.TryWrite(one));
    }
}

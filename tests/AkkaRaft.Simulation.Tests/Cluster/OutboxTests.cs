namespace AkkaRaft.Simulation.Tests.Cluster;

/// <summary>Outbox deliveries in whole clusters on virtual time.</summary>
public sealed class OutboxTests
{
    [Fact, Slow]
    public void A_result_waits_until_all_members_can_apply_it()
    {
        var received = 0;
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            StateMachine = () => new Sender(),
            NextStateMachine = () => new SenderWithReceipts(),
            Outbox = (_, _) => new Receipt(++received),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.Upgrade(1);
        cluster.SendUntilDone(new Idle());
        cluster.TransferLeadership(1);
        cluster.RunUntil(Conditions.Leads(1));

        cluster.SendUntilDone(new Letter());
        cluster.RunFor(TimeSpan.FromMinutes(1));
        var before = received;
        cluster.RunFor(TimeSpan.FromMinutes(20));

        received.ShouldBe(before, "the receiver has acted, so the message is not retried");
        Outbox(cluster).ShouldBe((1, 0));
        cluster.Upgrade(2);
        cluster.RunUntil(Conditions.Converged);
        cluster.Upgrade(3);
        cluster.RunUntil(new Condition("the result is applied", _ => Outbox(cluster) == (0, 0)));
    }

    [Fact]
    public void Orders_about_other_messages_do_not_use_up_the_attempts_of_one_that_backs_off()
    {
        using var cluster = new SimulatedCluster(1, new ClusterOptions
        {
            Nodes = 1,
            StateMachine = () => new Sender(),
            Settings = settings => settings.WithOutboxMaxAttempts(3).WithOutboxBackoffMin(TimeSpan.FromMinutes(2))
                .WithOutboxTimeout(TimeSpan.FromSeconds(1)),
            Outbox = (_, _) => throw new IOException("The receiver is down."),
        });
        cluster.Start();
        cluster.RunUntil(Conditions.LeaderElected);
        cluster.SendUntilDone(new Letter());
        cluster.RunFor(TimeSpan.FromMinutes(10));
        cluster.SendUntilDone(new Letter());

        for (var order = 0; order < 5; order++)
        {
            cluster.World.ClientAt(1).Run(client => _ = client.RetryOutbox(RaftSelection.Failed));
            cluster.RunFor(TimeSpan.FromSeconds(3));
        }

        Outbox(cluster).ShouldBe((2, 0));
    }

    static (long Messages, long Failed) Outbox(SimulatedCluster cluster) =>
        cluster.AllNodes[0].View.Actions() is { } view ? (view.Outbox.Rows.Count, view.Outbox.Failed) : (-1, -1);

    public sealed record Idle;

    public sealed record Letter;

    public sealed record Receipt(int Number);

    public class Sender : TableStateMachine
    {
        public Sender()
        {
            var letters = Outbox<Letter>();
            Command((Idle _) => 0);
            Command((Letter letter) => letters.Send(letter));
        }
    }

    public sealed class SenderWithReceipts : Sender
    {
        public SenderWithReceipts() => Command((Receipt _) => 0);
    }
}

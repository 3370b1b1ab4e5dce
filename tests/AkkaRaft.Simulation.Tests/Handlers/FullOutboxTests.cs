using AkkaRaft.Simulation.Tests.Reads;

namespace AkkaRaft.Simulation.Tests.Handlers;

public sealed class FullOutboxTests
{
    [Fact]
    public void A_full_outbox_refuses_only_commands_that_send()
    {
        using var group = new BoardCluster(all => all with
        {
            StateMachine = () => new SendingBoard(),
            Settings = settings => settings.WithOutboxMaxMessages(1).WithOutboxMaxConcurrent(0),
        });
        group.Cluster.SendUntilDone(new Note("first"));

        var (refused, served) = (group.Cluster.Send(new Note("second")), group.Cluster.Send(new Pin("new")));
        group.RunUntil(() => refused.Result is not null && served.Result is not null);

        refused.Result!.Outcome.ShouldBe(OperationOutcome.NotDone);
        refused.Result.Error!.ShouldContain("The outbox has reached");
        group.Ask(1).Value.ShouldBe("new");
        group.Ask(1, new Ask()).Value.ShouldBe(1);
    }

    sealed class SendingBoard : Board
    {
        public SendingBoard()
        {
            var (notes, sent) = (Outbox<Note>(), Cell("sent", 0));
            Command((Note note) =>
            {
                sent.Value++;
                notes.Send(note);
            });
            Query((Ask _) => sent.Value);
        }
    }
}

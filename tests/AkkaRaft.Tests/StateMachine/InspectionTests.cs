using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.StateMachine;

public sealed class InspectionTests
{
    [Fact]
    public void A_failure_shows_although_a_raised_limit_has_admitted_many_commands_before_its_record()
    {
        const int Admitted = 100_000;
        var failure = new CommandFailure(FailureEffect.RolledBack, "System.FormatException", "No number.");
        List<LogEntry> log =
        [
            .. Enumerable.Range(1, Admitted).Select(index => Entries.Entry(Entries.Id($"{index}/1"))),
            new NoteEntry(Entries.Id($"{Admitted + 1}/1"), Entries.Epoch,
                new FailureRecord([new FailedCommand(new LogIndex(1), null, failure)])),
        ];
        var node = new NodeState(Entries.Node(1), new CoreOptions { MaxPendingProposals = Admitted },
            new RecoveredState(new Term(1), null, Entries.Voters(1), log), 1, default) { CommitIndex = log[^1].Index };

        var answer = Inspection.Of(new Proto.Inspection { LogFrom = 1 }, node).AnswerFrom([]);

        InspectionFormat.ReadPage(answer).Failures.ShouldHaveSingleItem();
    }
}

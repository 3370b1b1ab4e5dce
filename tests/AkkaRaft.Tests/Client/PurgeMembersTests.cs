using AkkaRaft.Client;

namespace AkkaRaft.Tests.Client;

/// <summary>Which nodes a purge visits when the leader's list of members cannot be trusted.</summary>
public sealed class PurgeMembersTests(ITestOutputHelper output) : MembersTestKit(output)
{
    const long Note = 20;

    [Fact]
    public void A_member_whose_removal_is_undone_is_purged()
    {
        (Goes, Committed) = (Configuration(Note + 1, [1, 2], committed: false), new LogIndex(Note));
        var purge = BeginPurge();
        Serve(purge, Timeout / 2);

        Goes = Configuration(5, [1, 2, 3]);

        ResultOf(Serve(purge)).Select(node => node.Node).ShouldBe([Id(1), Id(2), Id(3)], ignoreOrder: true);
    }

    [Fact]
    public void A_member_that_a_deposed_leader_does_not_know_is_purged()
    {
        (Goes, Committed) = (Configuration(5, [1, 2]), new LogIndex(5));
        var purge = BeginPurge();
        Serve(purge, Timeout / 2);

        (Goes, Committed) = (Configuration(9, [1, 2, 3]), new LogIndex(Note));

        ResultOf(Serve(purge)).Select(node => node.Node).ShouldBe([Id(1), Id(2), Id(3)], ignoreOrder: true);
    }

    [Fact]
    public void A_change_of_members_that_does_not_end_fails_the_purge()
    {
        (Goes, Committed) = (Configuration(Note + 1, [1, 2], committed: false), new LogIndex(Note));

        FailureOf<QueryFailedException>(Serve(BeginPurge())).Message.ShouldContain("which nodes are members");
    }

    private protected override void Answer(int n, object message)
    {
        switch (message)
        {
            case ActionsRequest order:
                Tell(new ActionsReply(Id(n), HintOf(Leader, LeadersTerm), order.RequestId) { Changed = Note }, n);
                break;
            case PurgeRequest poll:
                Tell(new PurgeReply(Id(n), poll.RequestId, PurgeOutcome.Done, ""), n);
                break;
            default:
                base.Answer(n, message);
                break;
        }
    }

    Task<IReadOnlyList<PurgedNode>> BeginPurge()
    {
        var client = NewClientOf(Leader, LeadersTerm);
        var status = new RaftStatus(Id(1), RaftRole.Leader, default, Id(1), default, default, default, default);
        return Ask(() => client.Purges.Run(new PurgePlan(status, new LogIndex(Note - 1), Keys: 0), Timeout,
            (_, _) => { }));
    }
}

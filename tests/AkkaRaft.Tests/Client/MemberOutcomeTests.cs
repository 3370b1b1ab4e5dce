namespace AkkaRaft.Tests.Client;

/// <summary>The last step's error says nothing of the earlier ones.</summary>
public sealed class MemberOutcomeTests(ITestOutputHelper output) : MembersTestKit(output)
{
    sealed class ClosedMeanwhile : Exception;

    [Fact]
    public void A_completed_change_is_not_reported_as_failed_when_the_members_cannot_be_read()
    {
        var client = NewClientOf(leader: 1, term: 7);
        var change = Ask(() => client.ChangeMembers(Change(5)));
        Answer(1, ExpectChange(1), MembershipOutcome.Changed, index: 6);
        Settled(change);

        Pass(Timeout);

        var unread = FailureOf<ResultUnavailableException>(Settled(change));
        (unread.Outcome, unread.Index).ShouldBe((RaftOutcome.Applied, new LogIndex(6)));
        unread.Message.ShouldContain("The members were changed as asked (index 6)");
        unread.Message.ShouldNotContain("Nothing was changed");
    }

    [Fact]
    public void A_node_that_may_have_been_added_is_not_reported_as_not_added_when_the_client_is_closed()
    {
        var client = NewClientOf(leader: 1, term: 7);
        Fates.Enqueue(asked => Reply(asked, MembershipOutcome.Interrupted,
            "the leader lost its leadership during the change"));
        Fates.Enqueue(asked =>
            Reply(asked, MembershipOutcome.Conflict, "the configuration in force is that of index 7"));

        var add = CloseAtLook(client, () => Asked.Count == 2, () => client.AddMember(At(4)));

        FailureOf<OutcomeUnknownException>(add).InnerException.ShouldBeOfType<ClientClosedException>();
    }

    [Fact]
    public void A_half_finished_replacement_is_reported_as_such()
    {
        var client = NewClientOf(leader: 1, term: 7);

        var replace = CloseAtLook(client, () => Goes.Find(Id(4)) is not null, () => client.ReplaceMember(Id(2), At(4)));

        FailureOf<Exception>(replace).ShouldBeAssignableTo<IRaftFailure>()!.IsSurelyNotApplied.ShouldBeFalse();
    }

    Task<T> CloseAtLook<T>(RaftClient client, Func<bool> when, Func<Task<T>> call)
    {
        OnLook = () =>
        {
            if (!when()) return;
            WaitFor(client.DisposeAsync().AsTask());
            throw new ClosedMeanwhile();
        };
        var task = Ask(call);
        Should.Throw<ClosedMeanwhile>(() => Serve(task));
        SpinWait.SpinUntil(() =>
        {
            TakeTurns();
            return task.IsCompleted;
        }, TimeSpan.FromSeconds(10)).ShouldBeTrue();
        return task;
    }
}

namespace AkkaRaft.Tests.Client;

/// <summary>The client's code runs in turns of the test, and a leader answers it.</summary>
public abstract class MembersTestKit(ITestOutputHelper output) : ClientTestKit(output)
{
    // Far more than any of these tests needs.
    const int MostRounds = 500;

    readonly Turns _turns = new();

    protected int Leader { get; set; } = 1;

    protected long LeadersTerm { get; set; } = 7;

    protected RaftConfiguration Goes { get; set; } = Configuration(5, [1, 2, 3]);

    protected LogIndex Committed { get; set; }

    protected IReadOnlyList<RaftPeerStatus> KnownPeers { get; set; } = [];

    /// <summary>The results of the next changes; without one a change succeeds.</summary>
    private protected Queue<Func<MembershipRequest, MembershipReply?>> Fates { get; } = [];

    protected Action? OnLook { get; set; }

    private protected List<MembershipRequest> Asked { get; } = [];

    protected static RaftConfiguration Configuration(long index, int[] voters, int[]? learners = null,
        int[]? promote = null, bool committed = true, int[]? votedBefore = null) =>
        new(new LogIndex(index), committed, [.. voters.Select(n => MemberOf(n, RaftMemberRole.Voter))
            .Concat((learners ?? []).Select(n => MemberOf(n, RaftMemberRole.Learner)))
            .Concat((promote ?? [])
                .Select(n => MemberOf(n, RaftMemberRole.Learner) with { PromoteWhenCaughtUp = true }))
            .Select(member => member with { VotedBefore = votedBefore?.Contains(int.Parse(member.Id.Value)) == true })
            .OrderBy(member => member.Id)]);

    protected static RaftWantedMember Wanted(int n, RaftMemberRole role = RaftMemberRole.Voter) => new(At(n), role);

    protected static RaftMember At(int n, int? place = null) => new(Id(n), AddressOf(place ?? n));

    private protected static Member Member(int n) => new(Id(n), AddressOf(n));

    protected static RaftMembershipChange Change(long expected) => new([Wanted(1), Wanted(2)], new LogIndex(expected));

    protected Task<T> Ask<T>(Func<Task<T>> call) => Settled(_turns.Begin(call));

    /// <summary>Runs the client until it needs more messages or time.</summary>
    protected Task<T> Settled<T>(Task<T> task)
    {
        do Settle(); while (_turns.TakeAll());
        return task;
    }

    /// <summary>The same for a closed client, which has no mailbox.</summary>
    protected void TakeTurns() => _turns.TakeAll();

    private protected MembershipRequest ExpectChange(int node) =>
        Node(node).FishForMessage<MembershipRequest>(_ => true);

    /// <summary>The leader answers until the task ends; while it has no requests time passes.</summary>
    protected Task<T> Serve<T>(Task<T> task)
    {
        for (var round = 0; !Settled(task).IsCompleted; round++)
        {
            round.ShouldBeLessThan(MostRounds, "it does not end");
            if (!AnswerAll()) Pass(Poll);
        }

        return task;
    }

    protected void Serve(Task task, TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += Poll)
        {
            do Settled(Task.FromResult(true)); while (AnswerAll());
            if (task.IsCompleted) return;
            Pass(Poll);
        }

        Settled(Task.FromResult(true));
    }

    private protected void Answer(int from, MembershipRequest asked, MembershipOutcome outcome, long index,
        string why = "", int? leader = 1, long term = 7) =>
        Tell(new MembershipReply(Id(from), HintOf(leader, term), asked.RequestId, outcome, new LogIndex(index), why),
            from);

    private protected MembershipReply Reply(MembershipRequest asked, MembershipOutcome outcome, string why = "") =>
        new(Id(Leader), HintOf(Leader, LeadersTerm), asked.RequestId, outcome, Goes.Index, why);

    private protected MembershipReply Make(MembershipRequest asked)
    {
        Goes = new RaftConfiguration(Goes.Index + 1, IsCommitted: true,
            [.. asked.Voters.Select(member => OfRole(member, RaftMemberRole.Voter))
            .Concat(asked.Learners.Select(member => OfRole(member, RaftMemberRole.Learner)))
                .OrderBy(member => member.Id)]);
        return Reply(asked, MembershipOutcome.Changed);
    }

    bool AnswerAll()
    {
        var any = false;
        foreach (var n in (int[])[1, 2, 3, 4])
        {
            while (Node(n).HasMessages)
            {
                any = true;
                Answer(n, Node(n).ReceiveOne());
            }
        }

        return any;
    }

    private protected virtual void Answer(int n, object message)
    {
        switch (message)
        {
            case WhoLeadsRequest:
                Hint(from: n, leader: Leader, term: LeadersTerm);
                break;
            case StatusRequest when n == Leader:
                OnLook?.Invoke();
                Tell(new StatusReply(new RaftStatus(Id(n), RaftRole.Leader, new Term(LeadersTerm), Id(n), default,
                    default, Committed, default) { Configuration = Goes, Peers = KnownPeers }), n);
                break;
            case MembershipRequest asked when n == Leader:
                Asked.Add(asked);
                if ((Fates.TryDequeue(out var fate) ? fate : Make)(asked) is { } reply) Tell(reply, n);
                break;
        }
    }

    static RaftConfigurationMember MemberOf(int n, RaftMemberRole role) => new(Id(n), AddressOf(n), role);

    static RaftConfigurationMember OfRole(Member member, RaftMemberRole role) => new(member.Id, member.Address, role)
        { PromoteWhenCaughtUp = member.PromoteWhenCaughtUp };
}

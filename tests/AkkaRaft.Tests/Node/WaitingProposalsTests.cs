namespace AkkaRaft.Tests.Node;

public sealed class WaitingProposalsTests : IProposer
{
    readonly WaitingProposals _waiting = new(new ProposalBudget(1000));
    readonly List<string> _outcomes = [];

    [Fact]
    public void The_nodes_own_entries_take_turns_with_commands_even_in_batches_of_one()
    {
        for (var id = 1; id <= 3; id++) _waiting.Add(Command(id), this);
        for (var id = -1; id >= -2; id--) _waiting.Add(Note(id), this);

        Offered().ShouldBe([-1, 1, -2, 2, 3]);
        Offered().ShouldBe([1, -1, 2, -2, 3]);
    }

    [Fact]
    public void No_command_overtakes_an_agreement()
    {
        _waiting.Add(Note(-1), this);
        _waiting.Add(new Proposal(-2, null) { Agreement = Capabilities.None }, this);
        _waiting.Add(Command(1), this);

        Offered().ShouldBe([-1, -2]);
        _waiting.OnAppended(-1, default);
        _waiting.OnAppended(-2, default);
        Offered().ShouldBe([1]);
    }

    [Fact]
    public void Buffered_and_ready_commands_share_the_byte_limit_and_one_command_alone_always_fits()
    {
        _waiting.HasRoomFor(2000).ShouldBeTrue();
        _waiting.Add(Command(1, bytes: 400), this);
        Buffer(2, bytes: 400);
        _waiting.Add(Note(-1), this);

        _waiting.HasRoomFor(400).ShouldBeFalse();
        _waiting.RefuseAll(RequestRefusal.NotLeader);

        _outcomes.ShouldBe(["-1 NotLeader", "1 NotLeader"]);
        _waiting.HasRoomFor(600).ShouldBeTrue();
        _waiting.HasRoomFor(601).ShouldBeFalse();
    }

    [Fact]
    public void A_buffered_command_is_offered_only_after_its_flush_and_keeps_its_place()
    {
        var withdrawn = Buffer(2);
        Buffer(3);
        Buffer(4);
        _waiting.Add(Command(1), this);
        Offered().ShouldBe([1]);

        withdrawn.TryWithdraw();
        _waiting.RemoveWithdrawn(buffered: true);
        _waiting.Commands.ReleaseNext();

        Offered().ShouldBe([1, 3]);
        (_waiting.Count, _waiting.Buffered).ShouldBe((2, 1));
    }

    void IProposer.OnAppended(long proposalId, EntryId entry) => _outcomes.Add($"{proposalId} appended");

    void IProposer.OnRefused(long proposalId, RequestRefusal reason) => _outcomes.Add($"{proposalId} {reason}");

    static Proposal Command(long id, int bytes = 10) => new(id, new Payload(1, "", new byte[bytes]));

    static Proposal Note(long id) => new(id, null) { Note = CheckBegun.Instance };

    PendingRequest Buffer(long id, int bytes = 10)
    {
        var request = new PendingRequest(id, ActorRefs.Nobody, id, default);
        _waiting.Buffer(Command(id, bytes), this, request, bytes);
        return request;
    }

    long[] Offered() => [.. _waiting.Offer().Select(candidate => candidate.Proposal.ProposalId)];
}

namespace AkkaRaft.Tests.Node;

public sealed class WaitingProposalsTests : IProposer
{
    readonly WaitingProposals _waiting = new(maxBytes: 1000);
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
    public void Commands_above_the_byte_limit_are_refused_unless_none_waits()
    {
        _waiting.Add(Command(1, bytes: 2000), this);
        _waiting.Add(Command(2), this);
        _waiting.Add(Note(-1), this);
        _waiting.RefuseAll(RequestRefusal.NotLeader);
        _waiting.Add(Command(3), this);

        _outcomes.ShouldBe(["2 Overloaded", "-1 NotLeader", "1 NotLeader"]);
        Offered().ShouldBe([3]);
    }

    void IProposer.OnAppended(long proposalId, EntryId entry) => _outcomes.Add($"{proposalId} appended");

    void IProposer.OnRefused(long proposalId, RequestRefusal reason) => _outcomes.Add($"{proposalId} {reason}");

    static Proposal Command(long id, int bytes = 10) => new(id, new Payload(1, "", new byte[bytes]));

    static Proposal Note(long id) => new(id, null) { Note = CheckBegun.Instance };

    long[] Offered() => [.. _waiting.Offer().Select(candidate => candidate.Proposal.ProposalId)];
}

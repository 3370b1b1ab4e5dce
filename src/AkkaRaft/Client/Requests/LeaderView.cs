namespace AkkaRaft.Client;

/// <summary>
/// The leader, as the client knows it. Hints come late, out of order and from nodes that are cut off. So only a later
/// term replaces a leader (Raft 5.1), and a lost one comes back only by its own word.
/// </summary>
internal sealed class LeaderView
{
    // Other nodes may go on naming a lost leader, and requests would go nowhere, or round in circles.
    bool _believesOnlyLeader;

    /// <summary>The latest term that had a leader. A later term without one does not say who leads.</summary>
    public Term Term { get; private set; }

    /// <summary>Null if none is known, or it was lost.</summary>
    public NodeId? Leader { get; private set; }

    public NodeAddress? Address { get; private set; }

    public LeaderInfo? LastKnown { get; private set; }

    /// <summary>The text of the last refusal; null since a leader was found.</summary>
    public string? LastRefusal { get; set; }

    /// <summary>An address to ask next: another node names it as the lost leader's.</summary>
    public NodeAddress? Suspect { get; private set; }

    /// <summary>Takes a hint in; true if there is a new leader.</summary>
    public bool Hear(NodeId from, LeaderHint hint, Func<NodeId, NodeAddress?> known)
    {
        if (hint.Term < Term) return false;
        if (hint.Leader is not { } leader)
        {
            if (from == Leader) Lose();
            return false;
        }

        var address = NodeAddress.TryParse(hint.Address, out var given) ? given : known(leader);
        if (address is null) return false;
        if (hint.Term == Term && Leader is not null) return false;
        if (hint.Term == Term && _believesOnlyLeader && from != leader)
        {
            Suspect = address;
            return false;
        }

        Term = hint.Term;
        Leader = leader;
        Address = address;
        LastKnown = new LeaderInfo(Term, leader, address.ToString());
        Suspect = null;
        LastRefusal = null;
        _believesOnlyLeader = false;
        return true;
    }

    public bool Leads(Attempt asked) => asked.Node == Leader && asked.Term == Term;

    public void Lose()
    {
        Leader = null;
        Address = null;
        _believesOnlyLeader = true;
    }

    public void SuspectAsked() => Suspect = null;
}

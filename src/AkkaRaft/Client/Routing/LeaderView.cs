namespace AkkaRaft.Client;

/// <summary>
/// The leader, as the client knows it. Hints (a node's word on who leads) come late, out of order and from partitioned
/// nodes. So only a later term replaces a leader (Raft 5.1), and a lost leader is trusted again only when it confirms
/// its leadership itself.
/// </summary>
internal sealed class LeaderView
{
    // Other nodes may keep naming a lost leader, and requests would be lost or redirected in circles.
    bool _trustsOnlyLeader;
    (NodeId? Leader, Term Term)? _keepsOrder;

    /// <summary>The latest term that had a leader. A later term without one does not say who leads.</summary>
    public Term Term { get; private set; }

    /// <summary>The current leader; null if none is known, or it was lost.</summary>
    public NodeId? Leader { get; private set; }

    public NodeAddress? Address { get; private set; }

    public LeaderInfo? LastKnown { get; private set; }

    /// <summary>The text of the last refusal; reset to null when a leader is found.</summary>
    public string? LastRefusal { get; private set; }

    /// <summary>The address to ask next: another node still names a leader there that this client has lost.</summary>
    public NodeAddress? AddressToProbe { get; private set; }

    /// <summary>Whether the leader has said that it checks the order rule (<see cref="CommandOrder"/>).</summary>
    public bool KeepsOrder => _keepsOrder == (Leader, Term);

    /// <inheritdoc cref="LeaderHint.ReadsPacked" />
    public bool ReadsPacked { get; private set; }

    /// <summary>Applies a hint; true if there is a new leader.</summary>
    public bool OnHint(NodeId from, LeaderHint hint, Func<NodeId, NodeAddress?> known)
    {
        if (hint.Term < Term) return false;
        if (hint.Leader is not { } leader)
        {
            if (from == Leader) Lose();
            return false;
        }

        ReadsPacked = hint.ReadsPacked;
        if (from == leader) _keepsOrder = hint.KeepsOrder ? (leader, hint.Term) : null;
        var address = NodeAddress.OrNull(hint.Address) ?? known(leader);
        if (address is null) return false;
        if (hint.Term == Term && Leader is not null) return false;
        if (hint.Term == Term && _trustsOnlyLeader && from != leader)
        {
            AddressToProbe = address;
            return false;
        }

        Term = hint.Term;
        Leader = leader;
        Address = address;
        LastKnown = new LeaderInfo(Term, leader, address.ToString());
        AddressToProbe = null;
        LastRefusal = null;
        _trustsOnlyLeader = false;
        return true;
    }

    public void OnRefusal(NodeId from, string? why)
    {
        if (why is not null) LastRefusal = ClientErrors.Quoted(from, why);
    }

    public bool Leads(Attempt asked) => asked.Node == Leader && asked.Term == Term;

    public void Lose()
    {
        Leader = null;
        Address = null;
        _trustsOnlyLeader = true;
    }

    public void SuspectAsked() => AddressToProbe = null;
}

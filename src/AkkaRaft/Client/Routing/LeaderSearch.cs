namespace AkkaRaft.Client;

/// <summary>Asks the contact points for the leader, in turn, one each poll interval.</summary>
internal sealed class LeaderSearch(RaftClientSettings settings)
{
    const int MaxLearned = 64;

    // The configured contact points, followed by the learned members.
    readonly List<(NodeId Id, NodeAddress Address)> _contacts =
        [.. settings.ContactPoints.Select(contact => (contact.Id, NodeAddress.Parse(contact.Address)))];
    IReadOnlyList<NodeAddress> _discovered = [];
    int _turn;
    TimeSpan _heardAt;
    TimeSpan? _answeredAt;
    bool _owesAnswer;

    /// <summary>The addresses of the settings and of discovery.</summary>
    public IReadOnlyList<NodeAddress> ContactPoints { get; private set; } =
        [.. settings.ContactPoints.Select(contact => NodeAddress.Parse(contact.Address))];

    /// <summary>When to ask next. The pause also slows down redirect loops between nodes that disagree.</summary>
    public TimeSpan NextAskAt { get; private set; }

    /// <summary>When the leader begins to count as silent; null while it owes no answer.</summary>
    public TimeSpan? SilentAt => _owesAnswer ? _heardAt + settings.SilenceBeforeProbe : null;

    /// <summary>Whether the leader has been heard lately. One that is only slow answers each probe at once.</summary>
    public bool IsResponsive(TimeSpan now) =>
        now - _answeredAt < (2 * settings.SilenceBeforeProbe) + settings.LeaderPollInterval;

    public void OnSent(TimeSpan now)
    {
        if (_owesAnswer) return;
        _owesAnswer = true;
        _heardAt = now;
    }

    /// <summary>Called for a message from the leader. A request that times out does not end its silence.</summary>
    public void OnHeard(TimeSpan now, bool owesMore)
    {
        _answeredAt = _heardAt = now;
        _owesAnswer = owesMore;
    }

    /// <summary>Members change while the settings stay, so the client also asks the members that nodes name.</summary>
    public void Learn(IReadOnlyList<RaftMember> members)
    {
        foreach (var member in members.Take(MaxLearned))
        {
            if (NodeAddress.OrNull(member.Address) is { } address && !_contacts.Contains((member.Id, address)))
                _contacts.Add((member.Id, address));
        }

        // Evicts the oldest learned members, never the configured ones.
        var configured = settings.ContactPoints.Length;
        _contacts.RemoveRange(configured, Math.Max(0, _contacts.Count - configured - MaxLearned));
    }

    /// <returns>The addresses that are new.</returns>
    public IReadOnlyList<NodeAddress> Discover(IReadOnlyList<string> addresses)
    {
        var before = _discovered;
        _discovered = [.. addresses.Select(NodeAddress.Parse)];
        ContactPoints = [.. settings.ContactPoints.Select(at => NodeAddress.Parse(at.Address)).Union(_discovered)];
        return [.. _discovered.Except(before)];
    }

    /// <summary>The address that was learned last, else that of the settings.</summary>
    public NodeAddress? AddressOf(NodeId node) => _contacts.FindLast(contact => contact.Id == node).Address;

    /// <summary>The addresses of all other known nodes.</summary>
    public IEnumerable<NodeAddress> AllBut(NodeAddress node) =>
        _contacts.Select(contact => contact.Address).Concat(_discovered).Except([node]);

    /// <summary>Whom to ask now: the leader itself, the address that others name, and the next contact point.</summary>
    public IReadOnlyList<NodeAddress> Ask(LeaderView view, TimeSpan now)
    {
        NextAskAt = now + settings.LeaderPollInterval;
        var asked = new List<NodeAddress>(3);
        if (view.Address is { } leader) asked.Add(leader);
        if (view.AddressToProbe is { } suspect)
        {
            asked.Add(suspect);
            view.SuspectAsked();
        }

        var count = _contacts.Count + _discovered.Count;
        for (var tries = 0; tries < count; tries++)
        {
            _turn %= count;
            var next = _turn < _contacts.Count ? _contacts[_turn].Address : _discovered[_turn - _contacts.Count];
            _turn = (_turn + 1) % count;
            if (asked.Contains(next)) continue;

            asked.Add(next);
            break;
        }

        return asked;
    }
}

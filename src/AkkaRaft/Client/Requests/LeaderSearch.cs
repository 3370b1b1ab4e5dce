namespace AkkaRaft.Client;

/// <summary>Asks the contact points for the leader, in turn, one each poll interval.</summary>
internal sealed class LeaderSearch(RaftClientSettings settings)
{
    const int MaxLearned = 64;

    readonly (NodeId Id, NodeAddress Address)[] _given = [.. settings.ContactPoints.Select(p => (p.Id,
        NodeAddress.Parse(p.Address)))];
    (NodeId Id, NodeAddress Address)[] _contacts = [.. settings.ContactPoints.Select(p => (p.Id,
        NodeAddress.Parse(p.Address)))];
    IReadOnlyList<NodeAddress> _discovered = [];
    int _turn;
    TimeSpan _heardAt;
    bool _owesAnswer;

    /// <summary>The addresses of the settings and of discovery.</summary>
    public IReadOnlyList<NodeAddress> ContactPoints { get; private set; } =
        [.. settings.ContactPoints.Select(contact => NodeAddress.Parse(contact.Address))];

    /// <summary>Also slows down loops between nodes that disagree.</summary>
    public TimeSpan NextAskAt { get; private set; }

    /// <summary>When the leader begins to count as silent; null while it owes no answer.</summary>
    public TimeSpan? SilentAt => _owesAnswer ? _heardAt + settings.SilenceBeforeProbe : null;

    public void Sent(TimeSpan now)
    {
        if (_owesAnswer) return;
        _owesAnswer = true;
        _heardAt = now;
    }

    /// <summary>The leader sent something. Requests that only timed out leave it silent.</summary>
    public void Heard(TimeSpan now, bool owesMore)
    {
        _heardAt = now;
        _owesAnswer = owesMore;
    }

    /// <summary>Members change while the settings stay, so the client also asks the members that nodes name.</summary>
    public void Learn(IReadOnlyList<RaftMember> members)
    {
        var learned = members.Take(MaxLearned)
            .Select(member => (member.Id, Address: NodeAddress.TryParse(member.Address, out var at) ? at : null))
            .Where(member => member.Address is not null)
            .Select(member => (member.Id, Address: member.Address!)).Where(member => !_contacts.Contains(member))
            .ToList();
        if (learned.Count == 0) return;
        // The oldest learned members go first; those of the settings stay.
        _contacts = [.. _given, .. _contacts.Skip(_given.Length).Concat(learned).TakeLast(MaxLearned)];
    }

    /// <returns>The addresses that are new.</returns>
    public IReadOnlyList<NodeAddress> Discover(IReadOnlyList<string> addresses)
    {
        var before = _discovered;
        _discovered = [.. addresses.Select(NodeAddress.Parse)];
        ContactPoints = [.. _given.Select(contact => contact.Address).Union(_discovered)];
        return [.. _discovered.Except(before)];
    }

    /// <summary>The address that was learned last, else that of the settings.</summary>
    public NodeAddress? AddressOf(NodeId node)
    {
        for (var place = _contacts.Length - 1; place >= 0; place--)
        {
            if (_contacts[place].Id == node) return _contacts[place].Address;
        }

        return null;
    }

    /// <summary>The leader itself, the address that others name, and the next contact point.</summary>
    public IReadOnlyList<NodeAddress> Ask(LeaderView view, TimeSpan now)
    {
        NextAskAt = now + settings.LeaderPollInterval;
        var asked = new List<NodeAddress>(3);
        if (view.Address is { } leader) asked.Add(leader);
        if (view.Suspect is { } suspect)
        {
            asked.Add(suspect);
            view.SuspectAsked();
        }

        var count = _contacts.Length + _discovered.Count;
        for (var tries = 0; tries < count; tries++)
        {
            _turn %= count;
            var next = _turn < _contacts.Length ? _contacts[_turn].Address : _discovered[_turn - _contacts.Length];
            _turn = (_turn + 1) % count;
            if (asked.Contains(next)) continue;

            asked.Add(next);
            break;
        }

        return asked;
    }
}

using AkkaRaft.Model;

namespace AkkaRaft.Dashboard.Watching;

/// <summary>
/// Whom to ask: the nodes of a client's settings, which may be too few or gone, and those that the group has named.
/// </summary>
internal sealed class Roster(IReadOnlyList<RaftMember> contacts)
{
    IReadOnlyList<RaftMember> _known = [];

    public IReadOnlyList<RaftMember> ToAsk => [.. _known.UnionBy(contacts, node => node.Id)];

    /// <summary>Learns from the answers whom to ask next.</summary>
    /// <returns>Those that were asked and should have answered.</returns>
    public IReadOnlyList<RaftSilentNode> Hear(IReadOnlyCollection<RaftExplanation> told)
    {
        var answered = told.Select(answer => answer.Status.Node).ToHashSet();
        var asked = ToAsk;
        var silent = asked.Where(node => !answered.Contains(node.Id));
        // Who knows no members, or does not answer, makes nobody forgotten.
        if (Diagnosis.MembersOf(told) is { } members)
        {
            // Who answers was asked at the right address.
            var named = told.SelectMany(answer => answer.Status.Peers)
                .Select(peer => new RaftMember(peer.Node, peer.Address));
            _known = [.. asked.Where(node => answered.Contains(node.Id)).Concat(named).Concat(asked)
                .DistinctBy(node => node.Id)
                .Where(node => answered.Contains(node.Id) || members.Find(node.Id) is not null)];
            // A contact point may have been removed, and need not answer any more.
            silent = silent.Where(node => members.Find(node.Id) is not null);
        }

        return [.. silent.Select(node => new RaftSilentNode(node.Id, node.Address))];
    }
}

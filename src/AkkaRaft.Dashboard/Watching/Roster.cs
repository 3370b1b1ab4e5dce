using AkkaRaft.Model;

namespace AkkaRaft.Dashboard.Watching;

/// <summary>
/// The nodes to poll: the client's contact points, which may be incomplete or outdated, and the members that the group
/// has reported.
/// </summary>
internal sealed class Roster(IReadOnlyList<RaftMember> contacts)
{
    IReadOnlyList<RaftMember> _known = [];

    public IReadOnlyList<RaftMember> ToAsk => [.. _known.UnionBy(contacts, node => node.Id)];

    /// <summary>Updates the list from the nodes' answers.</summary>
    /// <returns>The members that were polled and did not answer.</returns>
    public IReadOnlyList<RaftSilentNode> Update(IReadOnlyCollection<RaftExplanation> answers)
    {
        var answered = answers.Select(answer => answer.Status.Node).ToHashSet();
        var asked = ToAsk;
        var silent = asked.Where(node => !answered.Contains(node.Id));
        // Nodes are dropped only when some answer contains a configuration.
        if (Diagnosis.MembersOf(answers) is { } members)
        {
            // A node that has answered keeps the address at which it was polled.
            var named = answers.SelectMany(answer => answer.Status.Peers)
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

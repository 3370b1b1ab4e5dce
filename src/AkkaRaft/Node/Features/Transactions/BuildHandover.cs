using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// During a rolling deployment of a transactional group: transfers the leadership to a voter whose build can run what
/// this leader's cannot.
/// </summary>
internal sealed class BuildHandover(NodeContext context, ActiveNode node, Agreement agreement, PeerLinks peers,
    TransferRequests transfers)
{
    /// <summary>Searches the voters that are up now. Any thread may call it.</summary>
    public Func<BuildGap, NodeId?> Finder
    {
        get
        {
            List<(NodeId Id, Capabilities Build)> voters = [];
            foreach (var voter in node.State.Quorum.Voters)
            {
                if (voter != context.Id && agreement.AnnouncedBy(voter) is { } build
                    && context.Now.Monotonic - peers.HeardAt(voter) <= context.Settings.ElectionTimeoutMax)
                    voters.Add((voter, build));
            }

            return gap => voters.Where(voter => Closes(voter.Build, gap)).Select(voter => (NodeId?)voter.Id)
                .FirstOrDefault();
        }
    }

    public void Begin(NodeId successor, BuildGap gap)
    {
        context.Log.Info("node {0}: node {1} has a build that can run a waiting command. {2}", context.Id, successor,
            gap.Why);
        transfers.BeginTransfer(TransferLeadership.ByItself, successor);
    }

    static bool Closes(Capabilities build, BuildGap gap) => gap.Members.Count > 0
        && gap.Members.All(member => build.MembersOf(member.Type).Contains(member.Name));
}

using AkkaRaft.Hosting.Health;

namespace AkkaRaft.Hosting.Tests.Health;

public sealed class VoterContactTests
{
    [Theory]
    [InlineData("pod:1", 9, 2, 5, true, true)]
    [InlineData("pod:1", 9, 1, 5, true, false)]         // the voter that it has heard may be stopped next
    [InlineData("pod:1", 9, 1, 80, true, true)]         // the other one is down
    [InlineData("pod:1", 9, 0, 80, true, false)]
    [InlineData("pod:1", 9, 0, 5, false, false)]
    [InlineData("pod:1", 9, 0, 80, false, true)]        // the others may start only when it is ready
    [InlineData("pod:1", 0, 0, 5, false, true)]
    [InlineData("10.0.0.1:1", 9, 0, 5, false, true)]
    [InlineData("[fd00::1]:1", 9, 1, 5, true, true)]
    [InlineData("localhost:1", 9, 1, 5, true, true)]
    public void A_node_waits_for_the_voters_that_may_not_find_it(
        string address, long entries, int heard, int uptime, bool autoJoin, bool isReady)
    {
        List<RaftConfigurationMember> members = [.. Enumerable.Range(1, 4).Select(id => new RaftConfigurationMember(
            new NodeId($"{id}"), $"pod:{id}", id < 4 ? RaftMemberRole.Voter : RaftMemberRole.Learner))];
        var status = new RaftStatus(members[0].Id, RaftRole.Follower, new Term(3), null,
            new EntryId(new LogIndex(entries), new Term(3)), LogIndex.Zero, LogIndex.Zero, LogIndex.Zero)
        {
            Address = address,
            Uptime = TimeSpan.FromSeconds(uptime),
            Configuration = new RaftConfiguration(LogIndex.Zero, true, members),
            Peers = [.. members.Skip(1).Select((peer, i) =>
                new RaftPeerStatus(peer.Id, peer.Address) { HeardAgo = i < heard ? TimeSpan.FromSeconds(4) : null })],
        };

        (VoterContact.WhyNot(status, autoJoin) is null).ShouldBe(isReady);
    }
}

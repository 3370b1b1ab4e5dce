using AkkaRaft.TestKit.Network;

namespace AkkaRaft.Simulation.Tests.Cluster;

public sealed class RolesSufficeTests
{
    const string Server = "akka.tcp://simulation@n1:2551";
    const string Caller = "akka.tcp://simulation@c1:2551";

    [Theory]
    [InlineData("/system/raft-default/node", 0)]
    [InlineData("/system/raft-other/node", 1)]
    [InlineData("/deadLetters", 1)]
    public void A_reply_must_come_from_the_node_of_the_group(string sender, int violations)
    {
        List<string> found = [];
        var invariant = new RolesSuffice(new GroupId("default"), found.Add);
        invariant.AddClient(Address.Parse(Caller));

        invariant.OnSent(Address.Parse(Server), Server + sender, ActorPath.Parse($"{Caller}/user/client"),
            new ClientReplyBatch(new NodeId("1"), LeaderHint.Nobody(), []));

        found.Count.ShouldBe(violations);
    }
}

using AkkaRaft.Node;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Tests.Node;

public sealed class MachineLivenessTests
{
    [Theory]
    [InlineData("Transaction", 20, true, false, false), InlineData("Transaction", 60, false, true, false)]
    [InlineData("Transaction", 60, true, true, true), InlineData("Query", 300, false, true, true)]
    [InlineData("Command", 300, true, false, false), InlineData("Command", 600, false, true, false)]
    [InlineData("Entry", 86_400, true, false, false)]
    public void A_hung_node_is_given_up_as_soon_as_it_holds_up_writes(string work, int seconds, bool isBacklogFull,
        bool isHung, bool isGivenUp)
    {
        var liveness = new MachineLiveness(RaftSettings.Default.WithNodeId(new NodeId("1")));
        var activity = new MachineActivity();
        activity.Begin(Enum.Parse<MachineWork>(work), 1);

        liveness.Update(activity, TimeSpan.FromSeconds(seconds), isBacklogFull);

        (liveness.WhyHung is not null, liveness.WhenGivenUp.IsCompleted).ShouldBe((isHung, isGivenUp));
    }
}

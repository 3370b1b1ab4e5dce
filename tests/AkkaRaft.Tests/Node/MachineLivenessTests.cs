using AkkaRaft.Node;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Tests.Node;

public sealed class MachineLivenessTests
{
    readonly MachineLiveness _liveness = new(RaftSettings.Default.WithNodeId(new NodeId("1")));

    [Theory]
    [InlineData("Transaction", 20, false), InlineData("Transaction", 60, true), InlineData("Query", 60, true)]
    [InlineData("Command", 300, false), InlineData("Command", 600, true)]
    [InlineData("Entry", 86_400, false), InlineData("Restore", 86_400, false)]
    public void A_node_is_hung_after_a_time_that_depends_on_its_work(string work, int seconds, bool isHung)
    {
        Observe(work, seconds, isLeader: false, isBacklogFull: false);

        (_liveness.WhyHung is not null).ShouldBe(isHung);
    }

    [Theory]
    [InlineData(20, false, true, false), InlineData(60, false, true, true), InlineData(86_400, false, false, false)]
    [InlineData(60, true, true, false), InlineData(300, true, false, true)]
    public void A_hung_node_is_given_up_only_if_it_holds_up_writes(int seconds, bool isLeader, bool isBacklogFull,
        bool isGivenUp)
    {
        Observe("Transaction", seconds, isLeader, isBacklogFull);
        Observe("Transaction", seconds + 1, isLeader, isBacklogFull);

        _liveness.WhenGivenUp.IsCompleted.ShouldBe(isGivenUp);
    }

    [Theory]
    [InlineData("Command"), InlineData("Snapshot"), InlineData("Entry"), InlineData("Restore"), InlineData("None")]
    public void Work_that_a_restart_would_repeat_is_never_given_up(string work)
    {
        Observe(work, 86_400, isLeader: true, isBacklogFull: true);
        Observe(work, 86_401, isLeader: true, isBacklogFull: true);
        Observe(work, 86_402, isLeader: false, isBacklogFull: true);

        _liveness.WhenGivenUp.IsCompleted.ShouldBeFalse();
    }

    [Fact]
    public void A_query_that_begins_during_a_tick_is_not_given_up_for_the_version_step_before_it()
    {
        Observe("Entry", 600, isLeader: false, isBacklogFull: true);
        Observe("Query", 601, isLeader: false, isBacklogFull: true);

        _liveness.WhenGivenUp.IsCompleted.ShouldBeFalse();
    }

    void Observe(string work, int seconds, bool isLeader, bool isBacklogFull)
    {
        var activity = new MachineActivity();
        activity.Begin(Enum.Parse<MachineWork>(work), 1);
        _liveness.Update(activity, TimeSpan.FromSeconds(seconds), isLeader, isBacklogFull);
    }
}

using AkkaRaft.Simulator;
using AkkaRaft.TestKit.Planning;

namespace AkkaRaft.Simulation.Tests.Planning;

public sealed class OptInFaultsTests
{
    const FaultKinds Application = FaultKinds.LocalClients | FaultKinds.SlowStateMachine;
    const FaultKinds LongTimes = FaultKinds.IdlePeriods | FaultKinds.LongOutages;

    [Fact]
    public void No_profile_has_them_and_they_leave_the_other_faults_of_a_seed_as_they_are()
    {
        foreach (var profile in typeof(Faults).GetProperties().Where(property => property.GetMethod!.IsStatic))
            (((Faults)profile.GetValue(null)!).Kinds & (Application | LongTimes)).ShouldBe(FaultKinds.None);

        var (without, with) = (Steps(Faults.All), Steps(Faults.All.Plus(Application)));

        without.Except(with).ShouldBeEmpty();
        with.Except(without).Select(step => step.Code.Split('.', '(')[1]).Distinct().Order().ShouldBe(
            ["MoveClient", "MoveClientToLeader", "StallLeaderStateMachine", "StallStateMachine"]);
    }

    [Fact]
    public void An_added_fault_leaves_the_other_faults_of_a_seed_as_they_are()
    {
        var profile = Faults.All.Plus(Fault.StateMachineHang);

        var (without, with) = (Steps(profile), Steps(profile.Plus(Fault.BusyProcesses, Fault.HandlerThrowsOnce)));

        without.Except(with).ShouldBeEmpty();
        with.Except(without).Select(step => step.Code.Split('.', '(')[1]).Distinct().Order()
            .ShouldBe(["FailNextHandler", "KeepBusy"]);
    }

    [Fact]
    public void Profiles_with_the_same_faults_are_equal()
    {
        var profile = Faults.All.Plus(Fault.StateMachineHang, Fault.BusyProcesses);

        profile.ShouldBe(Faults.All.Plus(Fault.BusyProcesses, Fault.BusyProcesses).Plus(Fault.StateMachineHang));
        profile.ShouldNotBe(Faults.All.Plus(Fault.BusyProcesses));
    }

    [Fact]
    public void Idle_periods_reach_hours_and_are_short_on_average()
    {
        var added = Enumerable.Range(1, 5000).Select(seed => Gap((ulong)seed, FaultKinds.IdlePeriods).Duration)
            .Select(duration => (duration - Empty.Duration).TotalSeconds).ToList();

        added.Max().ShouldBeGreaterThan(3600);
        added.Average().ShouldBeLessThan(20);
    }

    [Fact]
    public void Every_node_comes_back_from_a_long_outage()
    {
        var plans = Enumerable.Range(1, 100).Select(seed => Gap((ulong)seed, FaultKinds.LongOutages)).ToList();

        plans.ShouldContain(plan => plan.Duration > TimeSpan.FromHours(1));
        foreach (var plan in plans)
        {
            plan.Actions.Select(action => action.At).ShouldBeInOrder();
            foreach (var node in plan.Actions.GroupBy(action => action.Nodes[0]))
                node.Last().Code.ShouldMatch(@"^cluster\.(Restart|Resume)\(");
        }
    }

    [Fact]
    public void A_wait_of_hours_is_printed_as_code_that_compiles() =>
        CodeText.Of(TimeSpan.FromHours(1) + 1.Microseconds()).ShouldBe("TimeSpan.FromMicroseconds(3600000001)");

    static readonly RunPlan Empty = new()
    {
        Seed = 0, Nodes = 3, Clients = 1, Actions = [], Settings = [], LastOperations = [], Duration = 10.Seconds(),
        HealWithin = 60.Seconds(),
    };

    static RunPlan Gap(ulong seed, FaultKinds kind) =>
        new GapPlanner(new SimulationRandom(seed, "gaps"), Empty.Nodes).Insert(Empty, kind);

    static List<(int Seed, TimeSpan At, string Code)> Steps(Faults faults) =>
    [
        .. from seed in Enumerable.Range(1, 20)
           from action in RunPlanner.Plan(Simulate.Defined(Hunts.Of("counter", faults)), (ulong)seed).Actions
           select (seed, action.At, action.Code),
    ];
}

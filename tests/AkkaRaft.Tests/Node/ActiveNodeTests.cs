namespace AkkaRaft.Tests.Node;

public sealed class ActiveNodeTests
{
    readonly SteppedNode _leader = new SteppedNode().Elected();

    [Fact]
    public void Inputs_from_inside_a_step_run_after_all_its_effects_in_order()
    {
        _leader.AtNextEffect = () =>
        {
            _leader.Node.Step(CheckLeadership.Instance);
            _leader.Node.Step(Tick.Instance);
        };

        _leader.Proposals.Propose([CheckBegun.Instance]);

        _leader.Calls.ShouldBe(
            ["begin Propose", nameof(AppendToLog), "end", "begin CheckLeadership", "end", "begin Tick", "end"]);
    }
}

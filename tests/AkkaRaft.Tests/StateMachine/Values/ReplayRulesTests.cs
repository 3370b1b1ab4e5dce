using AkkaRaft.Tests.Serialization;

namespace AkkaRaft.Tests.StateMachine.Values;

/// <summary>Entries and snapshots of the formats that no leader writes any more.</summary>
public sealed class ReplayRulesTests : CodecTest
{
    /// <summary>A restored node would differ from the others.</summary>
    [Fact]
    public void A_state_of_format_1_gets_no_snapshot_that_would_lose_a_comparer()
    {
        var machine = new BareMachine<Dictionary<string, int>>(Types) { Format = Formats.First };

        machine.SnapshotOf(new(StringComparer.Ordinal) { ["Ann"] = 1 }).ShouldNotBeNull();
        Should.Throw<InvalidOperationException>(() => machine.SnapshotOf(new(StringComparer.OrdinalIgnoreCase)))
            .Message.ShouldContain("format 1 stores none");
    }

    [Theory, InlineData(Formats.Containment, null), InlineData(Formats.Oldest, 410)]
    public void A_refusal_of_format_6_has_no_status(int format, int? status)
    {
        var machine = new BareMachine<int>(Types) { Format = format };

        var output = machine.Apply(() => throw new RequestRefusedException("It is gone.") { Status = 410 });

        (output.Commands.Thrown.ShouldHaveSingleItem().Failure.Refusal?.Status).ShouldBe(status);
    }
}

namespace AkkaRaft.Tests.Node;

public sealed class RecoveryPolicyTests
{
    [Theory]
    [InlineData("Permanent Log running repairs", 0, "Stop")]
    [InlineData("Transient Log running", 4, "Restart")]
    [InlineData("Transient Log running", 5, "Stop")]
    [InlineData("Corrupt Snapshots running state", 0, "NewSnapshot")]
    [InlineData("Corrupt Snapshots running", 0, "Restart")]
    [InlineData("Corrupt Log running repairs", 0, "Restart")]
    [InlineData("Corrupt Log running", 0, "Warn")]
    [InlineData("Rewritten Log running", 0, "Report")]
    [InlineData("Corrupt Log repairs", 0, "Repair")]
    [InlineData("Corrupt Log", 0, "Stop")]
    [InlineData("ReadError Snapshots repairs", 1, "Restart")]
    [InlineData("ReadError Snapshots repairs", 2, "Repair")]
    [InlineData("ReadError Snapshots", 2, "Restart")]
    public void One_table_decides(string situation, int failures, string expected)
    {
        var words = situation.Split(' ');
        var fault = new NodeFault(Enum.Parse<JournalKind>(words[1]), Enum.Parse<FaultType>(words[0]), "");
        var now = new Circumstances(words.Contains("running"), words.Contains("repairs"), failures, MaxFailures: 5)
            { HasState = words.Contains("state") };

        RecoveryPolicy.For(fault, now).ShouldBe(Enum.Parse<Recovery>(expected));
    }
}

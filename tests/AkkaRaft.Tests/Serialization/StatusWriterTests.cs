using AkkaRaft.Serialization;

namespace AkkaRaft.Tests.Serialization;

public sealed class StatusWriterTests
{
    /// <summary>A node whose status cannot be sent looks unreachable.</summary>
    [Fact]
    public void A_negative_count_or_duration_is_sent_as_zero()
    {
        var status = Messages.FullStatus with
        {
            Uptime = TimeSpan.FromSeconds(-1),
            Pending = new RaftPendingStatus { Proposals = 2, ProposalBytes = -300 },
            Peers = [Messages.FullStatus.Peers[0] with { InflightAppends = -1 }],
        };

        var read = StatusReader.Read(StatusWriter.Write(new StatusReply(status))).Status;

        read.Uptime.ShouldBe(TimeSpan.Zero);
        read.Pending.ShouldBe(new RaftPendingStatus { Proposals = 2 });
        read.Peers[0].InflightAppends.ShouldBe(0);
    }
}

using AkkaRaft.Tests.Groups;
using AkkaRaft.Transport;

namespace AkkaRaft.Tests.Settings;

public sealed class DerivedSettingsTests
{
    const int KiB = 1024;

    [Theory]
    [InlineData(128_000, 64 * KiB, 72 * KiB, 64 * KiB)]
    [InlineData(128_000, 100, 72 * KiB, 64 * KiB)]
    [InlineData(128_000, 113 * KiB, 117 * KiB, 64 * KiB)]
    [InlineData(76 * KiB, 64 * KiB, 68 * KiB, 64 * KiB)]
    [InlineData(32_000, 16 * KiB, 23_808, 23_808)]
    // Peers with the default frame still receive every message.
    [InlineData(10_000 * KiB, 64 * KiB, 72 * KiB, 64 * KiB)]
    [InlineData(10_000 * KiB, 2000 * KiB, 2004 * KiB, 64 * KiB)]
    public void Messages_hold_the_largest_command_and_fit_into_a_frame(int frame, int command, int append, int chunk)
    {
        var remoting = ConfigurationFactory.ParseString($"{RemotingChecks.FrameSizeKey} = {frame}b");

        var settings = RemotingChecks.FitToFrame(remoting, RaftSettings.Default.With($"max-command-size = {command}B"));

        RemotingChecks.FrameError(remoting, settings).ShouldBeNull();
        (settings.AppendMaxBytes, settings.SnapshotChunkBytes).ShouldBe((append, chunk));
        (RaftClientSettings.Default with { Nodes = settings }).MaxBatchBytes.ShouldBe(append);
        settings.JournalMaxEventBytes.ShouldBe(Math.Max(append, 1024 * KiB));
    }

    [Fact]
    public void A_message_is_no_larger_than_what_may_be_in_flight()
    {
        var settings = RaftSettings.Default
            .With("max-command-size = 1KiB, max-inflight-append-bytes = 8KiB, snapshot.window-bytes = 4KiB");

        (settings.AppendMaxBytes, settings.SnapshotChunkBytes).ShouldBe((8 * KiB, 4 * KiB));
    }

    [Theory]
    [InlineData(20, 80, 120, 10, 10, 120, 20, 40)]
    [InlineData(60, 400, 800, 15, 10, 800, 60, 200)]
    [InlineData(100, 600, 1200, 25, 10, 1000, 100, 300)]
    [InlineData(2000, 10_000, 20_000, 25, 20, 1000, 100, 300)]
    public void Times_follow_the_heartbeat_and_the_election_timeouts(
        int heartbeat, int min, int max, int tick, int warningSeconds, int retry, int poll, int silence)
    {
        var block = ConfigurationFactory.ParseString(
            $"heartbeat-interval = {heartbeat}ms, election-timeout-min = {min}ms, election-timeout-max = {max}ms");

        var (node, client) = (RaftSettings.Create(block), RaftClientSettings.Create(block));

        node.TickInterval.TotalMilliseconds.ShouldBe(tick);
        node.TickInterval.ShouldBeLessThanOrEqualTo(node.ToCoreOptions().LongestTickInterval);
        node.PeerUnreachableWarningAfter.TotalSeconds.ShouldBe(warningSeconds);
        node.GreetingInterval.ShouldBe(TimeSpan.FromSeconds(1), "peers with other times expect it");
        client.RetryInterval.TotalMilliseconds.ShouldBe(retry);
        client.LeaderPollInterval.TotalMilliseconds.ShouldBe(poll);
        client.SilenceBeforeProbe.TotalMilliseconds.ShouldBe(silence);
    }

    /// <summary>Akka.Remote would drop a batch, an AppendEntries or a snapshot's chunk of the usual size.</summary>
    [Theory, InlineData(32_000, 16 * KiB), InlineData(1024 * KiB, 300 * KiB), Slow, Trait("Category", "Integration")]
    public async Task A_group_replicates_with_only_the_frame_and_the_command_size_set(int frame, int command)
    {
        var patience = TimeSpan.FromSeconds(60);
        await using var cluster = new LocalCluster(3, more: $$"""
            {{RemotingChecks.FrameSizeKey}} = {{frame}}b
            akka.raft { max-command-size = {{command}}B, snapshot { entries = 10, trailing-entries = 0 } }
            """);
        await cluster.StartAll<Texts>();
        await cluster.Lead(1);
        await cluster.Stop(3);

        await Task.WhenAll(Enumerable.Range(0, 30).Select(_ =>
            cluster.Groups[2].Propose<int>(new Keep(new string('x', command - KiB)), patience)));
        await Eventually.Holds("a snapshot", () => cluster.Groups[1].GetStatus(),
            status => status.BaseIndex.Value > 10, patience);
        var last = (await cluster.Groups[1].GetStatus()).LastEntry.Index;
        cluster.Start<Texts>(3);

        await Eventually.Holds("node 3 has caught up", () => cluster.Groups[3].GetStatus(patience),
            status => status.AppliedIndex >= last, patience);
    }

    public sealed record Keep(string Text);

    public sealed class Texts : RaftStateMachine
    {
        List<string> _all = [];

        public Texts()
        {
            Command<Keep>(keep =>
            {
                _all.Add(keep.Text);
                return _all.Count;
            });
            Snapshot(() => _all.ToArray(), all => _all = [.. all]);
        }
    }
}

namespace AkkaRaft.Tests.Groups;

public sealed class SnapshotFailureTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task Status_says_why_the_last_snapshot_failed_until_one_succeeds()
    {
        await using var cluster = new LocalCluster(1,
            more: "akka.raft.snapshot { entries = 10, trailing-entries = 1 }");
        var group = cluster.Start<Moody>(1);

        (await Status(trouble => trouble is not null)).ShouldNotBeNull().ShouldContain("not today");
        await group.Propose<bool>(new Increase(-1), Patience);
        (await Status(trouble => trouble is null)).ShouldBeNull();

        async Task<string?> Status(Func<string?, bool> wanted)
        {
            string? trouble = null;
            await Eventually.Holds("the status says it", async () =>
            {
                await group.Propose<bool>(new Increase(1), Patience);
                trouble = (await group.Client.GetStatus(new NodeId("1"), Patience)).Snapshot.Trouble;
                return wanted(trouble);
            }, Patience);
            return trouble;
        }
    }

    sealed class Moody : RaftStateMachine
    {
        bool _isHappy;

        public Moody()
        {
            Command<Increase>(increase => _isHappy |= increase.By < 0);
            Snapshot(() => _isHappy ? 1 : throw new InvalidOperationException("not today"), _ => _isHappy = true);
        }
    }
}

using AkkaRaft.Released;

namespace AkkaRaft.Persistence.Tests;

public sealed class ReleasedJournalTests
{
    [Theory, InlineData("0.3", false), InlineData("0.3", true), InlineData("0.4", false), InlineData("0.4", true), Slow]
    [InlineData("0.5", false), InlineData("0.5", true), InlineData("0.6", false), InlineData("0.6", true)]
    public async Task Events_tags_snapshots_and_deletions_open_intact(string release, bool isRestored)
    {
        await using var data = new ReleasedGroup(release, "persistence", isRestored);
        (await JournalContent.Read(await data.Start(RaftPersistence.DefaultConfig()))).ShouldBe(data.Expected);
        await data.WhenUpgraded();

        var system = await data.Start(RaftPersistence.DefaultConfig());

        (await JournalContent.Read(system)).ShouldBe(data.Expected);
        var last = (await system.Queries().CurrentAllEvents(Offset.NoOffset()).All(system))[^1].Offset;
        (await new Entity(system, "emptied").TryWrite("new")).ShouldBe(isRestored ? 3L : 5L);
        (await system.Queries().CurrentAllEvents(last).Events(system)).ShouldBe(["new"]);
    }

    [Theory, InlineData("0.3"), InlineData("0.4"), InlineData("0.5"), InlineData("0.6"), Slow]
    public async Task The_data_reaches_an_empty_node(string release)
    {
        await using var data = new ReleasedGroup(release, "persistence", isRestored: false);
        var first = await data.Start(RaftPersistence.DefaultConfig());
        await JournalContent.Read(first);

        await NewLeader.Serves(first, system => Raft.Get(system).Group("persistence"),
            async () => (await JournalContent.Read(first)).ShouldBe(data.Expected));
    }

    [Fact]
    public void Every_released_setting_is_still_known() =>
        Release.SettingsMissingFrom(RaftPersistence.DefaultConfig(), "akka.persistence").ShouldBeEmpty();
}

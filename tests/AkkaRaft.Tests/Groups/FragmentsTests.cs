namespace AkkaRaft.Tests.Groups;

public sealed class FragmentsTests
{
    const int MiB = 1024 * 1024;

    static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    [Fact, Slow]
    public async Task A_command_and_an_answer_of_nearly_16_MiB_arrive_intact()
    {
        await using var cluster = new LocalCluster(3, more: "akka.raft.max-payload-size = 16MiB");
        var leader = (await (await cluster.StartAll<Bank>()).FindLeader(Patience)).Node;
        var client = cluster.Groups.First(group => $"{group.Key}" != leader.Value).Value.Client;
        // JSON has four characters for three bytes.
        var content = new byte[(12 * MiB) - 1000];
        new Random(1).NextBytes(content);

        var large = client.Propose(new Attach("a", content), Patience);
        (await client.Propose(new Open("ann", 1), Patience)).ShouldBeTrue();
        (await large).ShouldBe(content.Length);

        (await client.Query(new Attachment("a"), timeout: Patience)).AsSpan().SequenceEqual(content).ShouldBeTrue();
    }

    [Theory, InlineData("0", 1), InlineData("1MiB", 2), InlineData("16MiB", 17)]
    public async Task Beyond_the_limit_it_is_refused_with_the_setting_to_change(string limit, int size)
    {
        await using var cluster = new LocalCluster(1, more: $"akka.raft.max-payload-size = {limit}");
        var client = await cluster.StartAll<Bank>();

        var refused = await Should.ThrowAsync<CommandRejectedException>(
            () => client.Propose(new Attach("a", new byte[size * MiB]), Patience));

        (refused.IsTooLarge, refused.IsSurelyNotApplied).ShouldBe((true, true));
        refused.Message.ShouldContain("max-payload-size");
    }
}

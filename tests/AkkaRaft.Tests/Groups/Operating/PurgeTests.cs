using AkkaRaft.Client;

namespace AkkaRaft.Tests.Groups.Operating;

/// <summary>What a purge does to the state, and what it reports.</summary>
public sealed class PurgeTests
{
    const string Patient = "akka.raft.client.request-timeout = 60s";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_key_loses_its_result_and_still_keeps_its_command_from_running_again()
    {
        await using var cluster = new LocalCluster(1, more: Patient);
        var client = await cluster.StartAll<Notes>();
        // More keys than one transaction of the purge takes.
        await Task.WhenAll(Enumerable.Range(1, 600).Select(id => client.Propose(Keyed(id))));
        var plan = await client.Purges.Plan();
        await client.Propose(Keyed(601));

        (await client.Purges.Run(plan, Patience, (_, _) => { })).ShouldHaveSingleItem().IsPurged.ShouldBeTrue();

        (plan.Keys, plan.Leader.Actions.Changes).ShouldBe((600, 600));
        await Task.WhenAll(Enumerable.Range(1, 600).Select(id =>
            Should.ThrowAsync<ResultUnavailableException>(client.Propose<string>(Keyed(id)))));
        (await client.Propose<string>(Keyed(601))).ShouldBe("note 601");
        (await cluster.Groups[1].GetStatus()).Actions.Changes.ShouldBe(1);

        static object Keyed(int id) => new Note($"note {id}").WithIdempotencyKey($"{id}");
    }

    [Fact]
    public async Task Before_the_newest_format_nothing_is_changed()
    {
        await using var cluster = new LocalCluster(1, more: $"{Patient}\nakka.raft.max-format = 7");
        var client = cluster.Start<Notes>(1).Client;
        await client.Propose(new Note("kept"));

        (await Should.ThrowAsync<QueryFailedException>(client.Purges.Plan())).Message.ShouldContain("release 0.7");
        var plan = new PurgePlan(await cluster.Groups[1].GetStatus() with { Actions = new() }, new LogIndex(9), 0);
        await Should.ThrowAsync<QueryFailedException>(client.Purges.Run(plan, Patience, (_, _) => { }));
        (await cluster.Groups[1].GetStatus()).Actions.Changes.ShouldBe(1);
    }

    public sealed record Note(string Text);

    public sealed class Notes : TransactionalStateMachine
    {
        public Notes()
        {
            var (last, feed) = (Cell<string>("last"), ChangeFeed<string>("notes"));
            Command((Note note) =>
            {
                feed.Publish(last.Value = note.Text);
                return note.Text;
            });
        }
    }
}

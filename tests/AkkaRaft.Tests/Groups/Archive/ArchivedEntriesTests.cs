namespace AkkaRaft.Tests.Groups.Archive;

/// <summary>An archived entry reads the same wherever the segments end, and wherever the reading begins.</summary>
public sealed class ArchivedEntriesTests : IAsyncLifetime
{
    readonly ArchivedCluster _group = new(more: "akka.raft { max-command-size = 4KiB, max-payload-size = 1MiB }");

    public async Task InitializeAsync()
    {
        await _group.Start<Bank>(1);
        await _group.Archived();
    }

    public async Task DisposeAsync() => await _group.DisposeAsync();

    [Fact]
    public async Task A_failure_shows_although_its_record_is_several_segments_later()
    {
        await _group.OpenAccounts("ann");
        await Should.ThrowAsync<CommandFailedException>(_group.Propose(new Transfer("ann", "nobody", 3)));
        await _group.OpenAccounts("bob", "cy", "di");
        await _group.Stop();
        await _group.SplitSegments(entries =>
        {
            var (record, last) = (entries.OfType<NoteEntry>().Single(one => one.Note is FailureRecord), entries[^1]);
            return [.. entries.Select(one => one == record ? new NoOpEntry(one.Id, one.Time) : one),
                record with { Id = last.Id with { Index = last.Index.Next }, Time = last.Time }];
        });

        var failed = (await EntriesFrom(default)).Single(entry => entry.Failure is not null);

        failed.Type.ShouldBe(typeof(Transfer).FullName);
        (await EntriesFrom(failed.Id.Index))[0].ShouldBe(failed);
    }

    [Fact]
    public async Task A_large_command_is_whole_although_its_fragments_precede_the_first_entry()
    {
        await _group.Propose(new Attach("first", new byte[20_000]));
        await _group.Propose(new Attach("second", new byte[20_000]));
        await _group.Archived();
        await _group.Stop();
        await _group.SplitSegments();
        var all = await EntriesFrom(default);

        all.Count(entry => entry.Json.Contains("\"second\"", StringComparison.Ordinal)).ShouldBe(1);
        for (var skipped = 1; skipped < all.Count; skipped++)
            (await EntriesFrom(all[skipped].Id.Index)).ShouldBe(all.Skip(skipped));
    }

    async Task<List<RaftStoredEntry>> EntriesFrom(LogIndex from)
    {
        var archive = await _group.Open();
        return await archive.Entries(archive.Ranges.ShouldHaveSingleItem().Chain, from).ToListAsync();
    }
}

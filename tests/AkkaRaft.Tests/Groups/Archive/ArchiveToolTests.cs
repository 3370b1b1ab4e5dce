using AkkaRaft.Tests.Backups;

namespace AkkaRaft.Tests.Groups.Archive;

public sealed record AddSeats(string Show, int Count);

public sealed class Hall : TransactionalStateMachine
{
    public Hall()
    {
        var seats = Table<(string, int), bool>("seats");
        Command((AddSeats add) =>
        {
            for (var seat = 1; seat <= add.Count; seat++) seats[(add.Show, seat)] = true;
        });
    }
}

/// <summary>An operator looks for a bad command in the archive. The client has sent that command twice.</summary>
public sealed class ArchiveToolTests : IAsyncLifetime
{
    readonly ArchivedCluster _group = new();
    LogIndex _good, _bad, _resent;

    public async Task InitializeAsync()
    {
        await _group.Start<Hall>(1);
        await _group.Archived();
        _good = await _group.Propose(new AddSeats("lear", 2));
        _bad = await _group.Propose(new AddSeats("hamlet", 40));
        await _group.Archived();
        await _group.Stop();
        await _group.SplitSegments(entries =>
        {
            var (bad, last) = ((CommandEntry)entries.First(entry => entry.Index == _bad), entries[^1]);
            var skipped = new TransactionWriter().Write(new Transaction([]) { IsSkipped = true }, bad.Command.Manifest);
            _resent = last.Index.Next;
            return entries.Append(bad with { Id = new(_resent, last.Term), Time = last.Time, Command = skipped });
        });
    }

    public async Task DisposeAsync() => await _group.DisposeAsync();

    [Fact]
    public async Task An_entry_has_one_line() => (await Run($"log backups --from {_bad} --to {_bad}"))
        .ShouldExitWith(0).ShouldHaveSingleItem().ShouldEndWith("AddSeats  writes: 40 in seats");

    [Fact]
    public async Task A_repeat_names_its_original_although_that_is_not_printed() =>
        (await Run($"log backups --from {_resent}")).ShouldExitWith(0).ShouldHaveSingleItem()
            .ShouldEndWith($"skipped  repeats: {_bad}");

    [Fact]
    public async Task Table_and_key_select_entries_and_their_writes()
    {
        var lines = (await Run("""log backups --table seats --key ["hamlet",2] --writes""")).ShouldExitWith(0);

        lines[0].ShouldStartWith($"{_bad}  ");
        lines[1..].ShouldBe(["""  put  seats  ["hamlet",2]  true"""]);
    }

    [Fact, Slow]
    public async Task Location_and_cluster_come_from_the_settings()
    {
        var first = (await _group.Open()).Ranges[0].First;
        (await Run("archive")).ShouldExitWith(2);
        File.Copy(_group.Backups[0], Path.Combine(_group.Folder, "other+default+20200101T000000Z+1.backup"));
        await File.WriteAllTextAsync(_group.Cluster.FileNamed("appsettings.json"),
            """{ "Raft": { "ClusterId": "test", "Backup": { "Folder": "backups" } } }""");

        (await ToolRun.In(_group.Folder, "archive --config ../appsettings.json")).ShouldExitWith(0)[0]
            .ShouldBe("group default of cluster test");
        (await Run("log --archive --cluster test --type AddSeats")).ShouldExitWith(0)[0].ShouldStartWith($"{_good}  ");
        (await Run($"fold first.backup --to {first}")).ShouldExitWith(0);
    }

    [Fact]
    public async Task The_log_goes_on_after_an_unusable_segment()
    {
        await File.WriteAllTextAsync(_group.SegmentWith(_good), "corrupt");

        var run = await Run("log backups --type AddSeats");

        run.ShouldExitWith(3).ShouldContain(line => line.StartsWith($"{_bad}  ", StringComparison.Ordinal));
        run.Errors.ShouldContain(Path.GetFileName(_group.SegmentWith(_good)));
        (await Run($"log backups --from {_bad}")).ShouldExitWith(0);
    }

    Task<ToolRun> Run(string arguments) => ToolRun.In(_group.Cluster.FileNamed(""), arguments);
}

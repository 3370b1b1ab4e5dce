using Akka.Event;
using AkkaRaft.Archive;
using AkkaRaft.Tests.Journals;

namespace AkkaRaft.Tests.Backups;

public sealed class RetentionTests : IDisposable
{
    static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    static readonly GroupId Group = new("g");

    readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    /// <summary>Copies of the nodes' disks write the additional ones, under the same cluster id.</summary>
    [Fact]
    public async Task More_backups_than_scheduled_push_out_none_that_the_schedule_keeps()
    {
        var plan = new BackupPlan(BackupStore.Open(_folder.Path),
            time => new DateTimeOffset(time.UtcDateTime.Date).AddDays(1), Keep: 3);
        foreach (var hour in (int[])[0, 24, 48, 72, 73, 74, 75])
        {
            var name = BackupName.Of(new ClusterId("c"), Group, Start.AddHours(hour), new LogIndex(100 + hour));
            await plan.Store.Write(name, _ => Task.CompletedTask, default);
        }

        await new Retention(plan, Group, NoLogger.Instance)
            .Prune(await BackupName.List(plan.Store, "", default), Start.AddHours(76), chain: null, default);

        var kept = await BackupName.List(plan.Store, "", default);
        kept.Select(backup => (int)(backup.Time - Start).TotalHours).ShouldBe([24, 48, 72, 73, 74, 75]);
    }
}

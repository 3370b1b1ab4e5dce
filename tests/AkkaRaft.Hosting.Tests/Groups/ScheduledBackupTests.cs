using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Event;
using AkkaRaft.Hosting.Backups;
using Cronos;
using Microsoft.Extensions.Time.Testing;

namespace AkkaRaft.Hosting.Tests.Groups;

public sealed class ScheduledBackupTests : HostedTest
{
    readonly FakeTimeProvider _time = new(new DateTimeOffset(2030, 1, 1, 10, 30, 0, TimeSpan.Zero));
    readonly string _cluster = $"backups-{Guid.NewGuid():N}";

    string Folder => Path.Combine(App.Folder, "backups");

    IEnumerable<string> Files =>
        Directory.GetFiles(Folder).Select(file => Path.GetFileName(file).Replace(_cluster, "C"))
        .Order(StringComparer.Ordinal);

    [Fact]
    public async Task The_first_backup_is_immediate_a_missed_one_is_taken_late_and_only_own_files_are_pruned()
    {
        Directory.CreateDirectory(Folder);
        string[] others = ["C+default+20990101T000000Z+1.backup", "C+other+20200101T000000Z+1.backup", "notes.txt"];
        foreach (var file in others.Append("C+default+20200101T000000Z.unverified.partial"))
            File.WriteAllText(Path.Combine(Folder, file.Replace("C+", $"{_cluster}+")), "");
        await Begin();

        await WhenThereIs("T10");
        _time.Advance(TimeSpan.FromHours(1));
        await WhenThereIs("T11");
        _time.Advance(TimeSpan.FromHours(5));
        await WhenThereIs("T16");

        await Eventually.Holds("two backups", () => Files.Count() == others.Length + 2);
        Files.Except(others).Select(file => file["C+default+20300101".Length..][..3]).ShouldBe(["T11", "T16"]);
        RaftBackup.Verify(Directory.GetFiles(Folder, "*T16*").Single()).Cluster.Value.ShouldBe(_cluster);
        Gauge("akkaraft.backup.overdue").ShouldBe(0);
        Gauge("akkaraft.backup.age").ShouldNotBeNull().ShouldBeLessThan(1800);
    }

    [Fact]
    public async Task A_folder_that_fails_makes_the_backup_overdue_until_it_works_again()
    {
        File.WriteAllText(Folder, "a file is in the way");
        await Begin();

        _time.Advance(TimeSpan.FromHours(2));
        Gauge("akkaraft.backup.overdue").ShouldBe(7200);
        Gauge("akkaraft.backup.age").ShouldBeNull();

        File.Delete(Folder);
        await WhenThereIs("T1");
        await Eventually.Holds("no delay", () => Gauge("akkaraft.backup.overdue") == 0);
    }

    [Fact]
    public void A_cluster_that_was_bootstrapped_again_never_deletes_its_predecessors_backups()
    {
        var folder = new BackupFolder(Folder, new ClusterId(_cluster), new GroupId("g"));
        foreach (var index in (int[])[100, 200, 300, 3, 150, 450, 600, 700])
        {
            _time.Advance(TimeSpan.FromHours(1));
            File.WriteAllText(folder.Begin(_time.GetUtcNow()), "");
            folder.Complete(_time.GetUtcNow(), new LogIndex(index));
            folder.Prune(keep: 2, _time.GetUtcNow());
        }

        Files.Select(file => file.Split('+', '.')[3]).ShouldBe(["200", "300", "3", "600", "700"]);
    }

    async Task Begin()
    {
        var host = await App.Start(akka => akka.WithRaft<Tally>(App.Alone() + (options =>
            (options.ClusterId, options.DataDir) = (_cluster, Path.Combine(App.Folder, "data")))));
        var group = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();
        await group.Propose(new Increase(1), HostedApp.Patience);
        _ = new ScheduledBackups(group, new BackupSchedule(Folder, CronExpression.Hourly, Keep: 2), _time,
            NoLogger.Instance).Run();
    }

    // The schedule may set its timer only after the clock has moved.
    Task WhenThereIs(string hour) => Eventually.Holds($"a backup of {hour}", () =>
    {
        if (Directory.Exists(Folder) && Directory.GetFiles(Folder, $"*20300101{hour}*.backup").Length > 0) return true;
        _time.Advance(TimeSpan.FromSeconds(0.5));
        return false;
    });

    double? Gauge(string name)
    {
        var values = new ConcurrentBag<double?>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == name) self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
        {
            if (Equals(tags[0].Value, _cluster)) values.Add(value);
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return values.SingleOrDefault();
    }
}

using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Akka.Event;
using Akka.Hosting;
using AkkaRaft.Archive;
using AkkaRaft.Hosting.Backups;
using Cronos;
using Microsoft.Extensions.Diagnostics.HealthChecks;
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
        await Eventually.Holds("no delay", () => Gauge("akkaraft.backup.overdue") == 0);
        Gauge("akkaraft.backup.age").ShouldNotBeNull().ShouldBeLessThan(1800);
    }

    [Fact]
    public async Task The_backup_of_a_copy_of_the_cluster_neither_replaces_the_own_one_nor_is_deleted()
    {
        await Begin();
        await WhenThereIs("T10");
        File.WriteAllText(Path.Combine(Folder, $"{_cluster}+default+20300101T110000Z+1.backup"), "");

        foreach (var hour in (string[])["T113", "T12", "T13"])
        {
            _time.Advance(TimeSpan.FromHours(1));
            await WhenThereIs(hour);
        }

        await Eventually.Holds("two own backups and the copy's", () => Files.Count() == 3);
        Files.First().ShouldBe("C+default+20300101T110000Z+1.backup");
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
    public async Task A_cluster_that_was_bootstrapped_again_never_deletes_its_predecessors_backups()
    {
        var plan = BackupSchedule.PlanOf(BackupStore.Open(Folder), CronExpression.Hourly, keep: 2);
        foreach (var index in (int[])[100, 200, 300, 3, 150, 450, 600, 700])
        {
            _time.Advance(TimeSpan.FromHours(1));
            var name = BackupName.Of(new ClusterId(_cluster), new GroupId("g"), _time.GetUtcNow(), new LogIndex(index));
            await plan.Store.Write(name, _ => Task.CompletedTask, default);
            await new Retention(plan, new GroupId("g"), NoLogger.Instance)
                .Prune(await BackupName.List(plan.Store, "", default), _time.GetUtcNow(), chain: null, default);
        }

        Files.Select(file => file.Split('+', '.')[3]).ShouldBe(["200", "300", "3", "600", "700"]);
    }

    [Fact]
    public async Task Nor_does_it_delete_them_before_its_first_backup()
    {
        Directory.CreateDirectory(Folder);
        foreach (var day in Enumerable.Range(1, 5))
            File.WriteAllText(Path.Combine(Folder, $"{_cluster}+default+2020010{day}T000000Z+{day}000.backup"), "");
        await Begin();

        await WhenThereIs("T10");

        Files.Count().ShouldBe(6);
    }

    [Fact, Slow]
    public async Task An_archive_that_lags_shows_in_the_metric_and_the_health_check_until_its_store_works_again()
    {
        File.WriteAllText(Folder, "a file is in the way");
        var clock = new SkippingClock();
        // The store is a service of the application.
        var host = await App.Start(akka => akka.AddSetup(RaftSetup.Create().WithTimeProvider(clock))
            .WithRaft<Tally>(App.Alone() + (options =>
            {
                (options.ClusterId, options.DataDir) = (_cluster, Path.Combine(App.Folder, "data"));
                (options.Backup.Folder, options.Backup.Archive) = ("vault", true);
            })), builder => builder.Services.AddKeyedSingleton("vault", BackupStore.Open(Folder)));
        await host.Services.GetRequiredService<IRaft<Tally>>().Propose(new Increase(1), HostedApp.Patience);

        var lagging = await WhenHealthIs(HealthStatus.Degraded);
        lagging.Description.ShouldNotBeNull().ShouldContain("cannot restore the last");
        lagging.Description.ShouldNotContain(Folder);
        Gauge("akkaraft.archive.lag").ShouldNotBeNull().ShouldBeGreaterThan(60);

        File.Delete(Folder);
        await WhenHealthIs(HealthStatus.Healthy);
        Directory.GetFiles(Folder, "*.segment", SearchOption.AllDirectories).ShouldNotBeEmpty();

        Task<HealthReportEntry> WhenHealthIs(HealthStatus wanted) => Eventually.Holds($"{wanted}", async () =>
        {
            if (wanted == HealthStatus.Degraded) clock.Skip(TimeSpan.FromSeconds(61));
            return (await host.Services.GetRequiredService<HealthCheckService>()
                .CheckHealthAsync(check => check.Tags.Contains("archive"))).Entries.Single().Value;
        }, entry => entry.Status == wanted);
    }

    [Theory]
    [InlineData("", "scheduled backups need a folder")]
    [InlineData("s3://bucket/orders", "needs the package AkkaRaft.S3")]
    [InlineData("azure://backups/orders", "needs the package AkkaRaft.Azure")]
    [InlineData("AccountName=shop;AccountKey=hidden", "must not contain a connection string")]
    [InlineData("https://key:hidden@bucket/orders", "must be a folder, or begin with s3://")]
    public async Task An_archive_without_a_usable_location_fails_the_start(string location, string error)
    {
        var refused = await Should.ThrowAsync<RaftSettingsException>(App.Start(akka => akka.WithRaft<Tally>(App.Alone()
            + (options => (options.Backup.Folder, options.Backup.Archive) = (location, true)))));

        refused.Message.ShouldContain(error);
        refused.Message.ShouldNotContain("hidden");
    }

    async Task Begin()
    {
        var host = await App.Start(akka => akka.WithRaft<Tally>(App.Alone() + (options =>
            (options.ClusterId, options.DataDir) = (_cluster, Path.Combine(App.Folder, "data")))));
        var group = await host.Services.GetRequiredService<IRaft<Tally>>().GetGroup();
        await group.Propose(new Increase(1), HostedApp.Patience);
        _ = new ScheduledBackups(group, BackupSchedule.PlanOf(BackupStore.Open(Folder), CronExpression.Hourly, keep: 2),
            RaftSetup.Create().WithTimeProvider(_time), NoLogger.Instance).Run();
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

    sealed class SkippingClock : TimeProvider
    {
        long _skipped;

        public void Skip(TimeSpan time) => Interlocked.Add(ref _skipped, (long)time.TotalSeconds * TimestampFrequency);

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skipped);
    }
}

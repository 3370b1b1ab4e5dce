namespace AkkaRaft.Benchmarks.Bars;

/// <summary>A benchmark of one feature, with its goals. It starts its own processes.</summary>
internal sealed record OwnBar(
    string Name, string Title, int Rounds, double Seconds, Func<BarRun, Task<IReadOnlyList<BarResult>>> Measure)
{
    public const int RecoveryEntries = 1_000_000;
    public const int RecoveryPerEvent = 100;
    public const int SnapshotMegabytes = 256;
    public const double SnapshotRate = 100;
    public const int GroupsCount = 100;

    public static OwnBar Recovery { get; } =
        new("recovery", "Restart", 5, 0, run => RecoveryBar.Measure(run, RecoveryEntries, RecoveryPerEvent));

    public static OwnBar Snapshot { get; } =
        new("snapshot", "Snapshot transfer", 5, 10,
            run => SnapshotBar.Measure(run, SnapshotMegabytes, SnapshotRate, ""));

    public static OwnBar Sizes { get; } = new("sizes", "Five and seven nodes", 5, 3, SizesBar.Measure);

    public static OwnBar Tls { get; } = new("tls", "TLS", 7, 2, TlsBar.Measure);

    public static OwnBar Roles { get; } = new("roles", "Roles", 9, 1, TlsBar.MeasureRoles);

    public static OwnBar Embedded { get; } =
        new("embedded", "Reads in a node's process", 7, 1, run => EmbeddedBar.Measure(run, null, areMutable: false));

    public static OwnBar Actor { get; } = new("actor", "A group as an actor", 7, 2, ActorBar.Measure);

    public static OwnBar Watches { get; } = new("watches", "Watches and projections", 7, 1, WatchesBar.Measure);

    public static OwnBar Tables { get; } = new("tables", "Tables", 7, 3, TablesBar.Measure);

    public static OwnBar Transactions { get; } =
        new("transactions", "Transactions", 5, 1.25, run => TransactionsBar.Measure(run, [], TransactionsBar.Commands));

    public static OwnBar Tracking { get; } = new("tracking", "Tracked tables", 9, 1, TrackingBar.Measure);

    public static OwnBar Indexes { get; } =
        new("indexes", "Indexes, expiry and long queries", 5, 3, run => IndexesBar.Measure(run, []));

    /// <summary>Its seconds pass before each feature, with only the writes.</summary>
    public static OwnBar Data { get; } =
        new("data", "Caring for the data", 3, 0.5, run => new DataBar(run, new DataPlan()).Measure());

    /// <summary>It needs 20 GB of disk, and 16 GB of memory to keep the tables on disk in the page cache.</summary>
    public static OwnBar Workloads { get; } = new("workloads", "Workloads after TPC-B and TPC-C", 5, 4,
        run => new WorkloadsBar(run, WorkloadsOptions.Defaults).Measure());

    /// <summary>Not in <see cref="All"/>: it needs another build.</summary>
    public static OwnBar Builds { get; } =
        new("builds", "Two builds", 5, 3, run => BuildsBar.Measure(run, null, "", Enum.GetValues<BuildsPart>()));

    public static OwnBar FailOver { get; } = new("failover", "Failover of other clusters", 20, 5, FailOverBar.Measure);

    public static OwnBar Actions { get; } = new("actions", "Timers and feeds", 5, 5, ActionsBar.Measure);

    public static OwnBar Coordination { get; } =
        new("coordination", "Keys, locks and watches", 5, 3, CoordinationBar.Measure);

    public static OwnBar Overload { get; } = new("overload", "Overload", 1, 12, OverloadBar.Measure);

    public static OwnBar Leases { get; } = new("leases", "Leases", 1, 20, LeasesBar.Measure);

    public static OwnBar Persistence { get; } = new("persistence", "Persistence", 5, 3, PersistenceBar.Measure);

    /// <summary>It needs 12 GB of disk.</summary>
    public static OwnBar LargeJournal { get; } =
        new("large-journal", "A journal beyond the memory", 1, 0,
            run => LargeJournalBar.Measure(run, LargeJournalBar.Millions));

    /// <summary>It needs 15 GB of disk.</summary>
    public static OwnBar Archive { get; } =
        new("archive", "The log archive", 9, 1, run => ArchiveBar.Measure(run, Enum.GetValues<ArchivePart>()));

    public static OwnBar Idle { get; } = new("idle", "An idle group", 5, 20, IdleBar.Measure);

    public static OwnBar Groups { get; } =
        new("groups", "Many groups", 5, 5, run => GroupsBar.Measure(run, GroupsCount, ""));

    public static OwnBar Allocations { get; } =
        new("allocations", "Allocations", 1, 5, run => AllocationsBar.Measure(run, AllocationsInFlight));

    public static OwnBar Kommander { get; } = new("kommander", "Kommander", 5, 3, PeerBars.Kommander);

    public static OwnBar Speed { get; } =
        new("speed", "The fastest peers", 7, 1.5, run => SpeedBar.Measure(run, null, Enum.GetValues<SpeedPart>()));

    public static OwnBar Delay { get; } = new("delay", "Network delay", 5, 1.5, PeerBars.Delay);

    public static OwnBar LargeValues { get; } = new("large-values", "Large values", 5, 1.5, PeerBars.LargeValues);

    public static OwnBar Template { get; } =
        new("template", "The service template", 5, 3, run => TemplateBar.Measure(run));

    /// <summary>In the order of measuring. Those with the README's figures come first.</summary>
    public static IReadOnlyList<OwnBar> All { get; } = [Workloads, Speed, Recovery, Snapshot, Sizes, Tls, Roles, Tables,
        Transactions, Actions, Allocations, Coordination, Leases, Persistence, Idle, Groups, FailOver, Kommander, Delay,
        LargeValues, Template, LargeJournal, Archive, Overload, Tracking, Indexes, Embedded, Actor, Watches, Data];

    /// <summary>Numbers of writes in flight; the goal applies to the first.</summary>
    public static int[] AllocationsInFlight => [1000, 100, 1];

    public async Task<IReadOnlyList<BarResult>> Run(string folder, Action<string> log)
    {
        Directory.CreateDirectory(folder);
        try
        {
            var results = await Measure(new BarRun(folder, Rounds, TimeSpan.FromSeconds(Seconds), log));
            return [.. results.Select(result => result with { Source = Name })];
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}

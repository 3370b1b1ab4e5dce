using System.Collections.Concurrent;
using Akka.Actor.Setup;
using Akka.Event;
using AkkaRaft.Archive;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tests.Groups.Archive;

/// <summary>A <see cref="LocalCluster"/> that archives its log in a folder, with short intervals.</summary>
internal sealed class ArchivedCluster : IAsyncDisposable
{
    /// <summary>Compacts all that it may.</summary>
    public const string ShortLog = "akka.raft.snapshot { entries = 10, trailing-entries = 0 }";

    readonly ConcurrentDictionary<int, LogArchiver> _archivers = [];
    readonly List<Task> _runs = [];

    public ArchivedCluster(int nodes = 1, string more = "")
    {
        Cluster = new LocalCluster(nodes, more: $"akka.raft.client.request-timeout = 60s\n{more}");
        Store = new FaultyStore(BackupStore.Open(Folder));
        var often = TimeSpan.FromMilliseconds(20);
        Plan = new BackupPlan(Store, _ => DateTimeOffset.MaxValue, Keep: 2)
            { ArchiveBytes = 1 << 20, SegmentInterval = often, CheckInterval = often, RetryAfter = often };
    }

    public LocalCluster Cluster { get; }

    public FaultyStore Store { get; }

    /// <summary>For nodes that start from now on. It schedules only the first backup.</summary>
    public BackupPlan Plan { get; set; }

    /// <summary>For nodes that start from now on: how far their wall clock is ahead.</summary>
    public TimeSpan ClockError { get; set; }

    /// <summary>Time that has passed at once, on all clocks.</summary>
    public TimeSpan Skipped { get; set; }

    /// <summary>The warnings and errors of the backups and the archive.</summary>
    public ConcurrentQueue<string> Logged { get; } = [];

    public string Folder => Cluster.FileNamed("backups");

    public string Target => Cluster.FileNamed("folded.backup");

    public RaftClient Client => Cluster.Groups.Values.First(group => !group.WhenStopped.IsCompleted).Client;

    /// <summary>By their last index.</summary>
    public List<string> Segments => [.. Directory.GetFiles(Folder, "*.segment", SearchOption.AllDirectories)
        .OrderBy(Path.GetFileName, StringComparer.Ordinal)];

    public List<string> Backups => [.. Directory.GetFiles(Folder, "*.backup").OrderBy(File.GetLastWriteTimeUtc)];

    public LogArchiver ArchiverOf(int node) => _archivers[node];

    public async Task Start<TMachine>(params int[] nodes) where TMachine : RaftStateMachine, new()
    {
        foreach (var node in nodes)
        {
            var setup = RaftSetup.Create().WithTimeProvider(new WrongClock(ClockError, this));
            var system = Cluster.NewSystem(node, ActorSystemSetup.Create(setup));
            var group = Cluster.Groups[node] = Raft.Get(system).StartWith(Props.Create<TMachine>(),
                RaftSettings.Create(system), new OutboxHandlers(), Plan.ArchiveBytes);
            var backups = new ScheduledBackups(group, Plan, setup, new RecordingLog(Logged));
            _archivers[node] = backups.Archiver!;
            _runs.Add(backups.Run());
        }

        // A group switches to the newest format only when all its members run.
        var format = nodes.Length == Cluster.Groups[nodes[0]].Settings.Members.Count ? Formats.Newest
            : Formats.Oldest;
        foreach (var node in nodes) await Cluster.ReachesFormat(node, format);
    }

    /// <summary>Waits until the archive can restore all that is committed.</summary>
    /// <returns>The index of the last entry at the call.</returns>
    public async Task<LogIndex> Archived()
    {
        var leader = await Client.FindLeader();
        var last = (await Client.GetStatus(leader.Node)).CommitIndex;
        await Eventually.Holds($"an archive up to {last}", () => _archivers.Values.Any(archiver =>
            archiver.Chain is { HasBase: true } chain && chain.Term >= leader.Term
            && chain.Next > last && chain.Next > chain.Base));
        return last;
    }

    /// <returns>The command's index.</returns>
    public async Task<LogIndex> Propose(object command) => (await Client.ProposeDetailed<object?>(command)).Index;

    /// <summary>Opens accounts, each in a segment of its own.</summary>
    /// <returns>The index of each.</returns>
    public async Task<List<LogIndex>> OpenAccounts(params string[] names)
    {
        List<LogIndex> indexes = [];
        foreach (var name in names)
        {
            indexes.Add(await Propose(new Open(name, 10)));
            await Archived();
        }

        return indexes;
    }

    public string SegmentWith(LogIndex index) => Segments.First(file =>
        long.Parse(Path.GetFileName(file).Split('+')[0], CultureInfo.InvariantCulture) >= index.Value);

    /// <summary>Where the archived runs begin. A segment's message lies between head and checksum.</summary>
    public IEnumerable<LogIndex> FirstOfEachRun() => Segments
        .SelectMany(file => Proto.ArchiveSegment.Parser.ParseFrom(File.ReadAllBytes(file)[21..^8]).Entries)
        .Select(Proto.Entry.Parser.ParseFrom)
        .Where(entry => entry.Run is not null)
        .Select(entry => new LogIndex(entry.Index));

    /// <summary>Gives each entry a segment of its own: a segment may end anywhere.</summary>
    /// <param name="change">Gets all archived entries, and returns those to archive instead.</param>
    public async Task<List<SegmentName>> SplitSegments(Func<List<LogEntry>, IEnumerable<LogEntry>>? change = null)
    {
        var folder = Path.GetFileName(Directory.GetDirectories(Folder).Single()) + "/";
        var (names, entries) = (await SegmentName.List(Store, folder, 0, default), new List<LogEntry>());
        foreach (var name in names)
        {
            entries.AddRange(await SegmentFile.Read(Store, name, default));
            await Store.Delete($"{name}", default);
        }

        foreach (var entry in change?.Invoke(entries) ?? entries)
            await SegmentFile.Write(Store, SegmentName.Of(folder, names[0].Chain, [entry], entry.Time), [entry],
                default);
        return await SegmentName.List(Store, folder, 0, default);
    }

    /// <summary>Copies the data of node 1, which must be stopped, to a folder.</summary>
    public void CopyDataTo(string copy)
    {
        var data = Cluster.FileNamed("1");
        foreach (var file in Directory.GetFiles(data, "*", SearchOption.AllDirectories))
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file.Replace(data, copy))!);
            File.Copy(file, file.Replace(data, copy));
        }
    }

    public Task Logs(string text) => Eventually.Holds($"a log line with: {text}",
        () => Task.FromResult(Logged.Distinct().ToList()),
        lines => lines.Exists(line => line.Contains(text, StringComparison.Ordinal)));

    public Task<RaftArchive> Open() => RaftArchive.Open(BackupStore.Open(Folder));

    public async Task<RaftFoldResult> Fold<TMachine>(RaftRestorePoint point, bool acceptsChange = false)
        where TMachine : RaftStateMachine, new()
    {
        var archive = await Open();
        return await Cluster.Offline(1, (system, settings) => archive.Fold(system, Props.Create<TMachine>(), point,
            Target, new() { Settings = settings, Overwrite = true, AcceptChangedReplay = acceptsChange }));
    }

    /// <summary>The accounts of a <see cref="Bank"/> at a point, as "ann=10 bob=10".</summary>
    public async Task<string> AccountsAt(RaftRestorePoint point)
    {
        await Fold<Bank>(point);
        return await RowsInTarget();
    }

    public async Task<string> RowsInTarget(string table = "accounts")
    {
        using var data = RaftStoredData.Open(Target);
        return string.Join(' ', await data.Rows().Where(row => row.Table == table)
            .Select(row => $"{row.Key.Trim('"')}={row.Value}").ToListAsync());
    }

    /// <summary>Expects that a fold fails, and leaves no file.</summary>
    public async Task<RaftBackupException> Refuses(RaftRestorePoint point)
    {
        File.Delete(Target);
        var refused = await Should.ThrowAsync<RaftBackupException>(Fold<Bank>(point));
        Directory.GetFileSystemEntries(Cluster.FileNamed(""), "folded*").ShouldBeEmpty();
        return refused;
    }

    /// <summary>Stops a node, and waits until it uses the store no more.</summary>
    public async Task Stop(int node = 1)
    {
        await Cluster.Stop(node);
        _archivers.Remove(node, out _);
        if (_archivers.IsEmpty) await Task.WhenAll(_runs);
    }

    public async ValueTask DisposeAsync()
    {
        Store.Fault = null;
        foreach (var node in _archivers.Keys) await Stop(node);
        await Cluster.DisposeAsync();
    }

    sealed class RecordingLog(ConcurrentQueue<string> lines) : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => false;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            lines.Enqueue($"{message}");
    }

    sealed class WrongClock(TimeSpan error, ArchivedCluster of) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + error + of.Skipped;

        public override long GetTimestamp() =>
            base.GetTimestamp() + (long)(of.Skipped.TotalSeconds * TimestampFrequency);
    }
}

/// <summary>A store whose calls first run a function, which may wait or throw.</summary>
internal sealed class FaultyStore(IBackupStore inner) : IBackupStore
{
    public static readonly Func<string, CancellationToken, Task> Down = (_, _) => throw new IOException("It is down.");

    public static readonly Func<string, CancellationToken, Task> Hangs = (_, cancellation) =>
        new TaskCompletionSource().Task.WaitAsync(cancellation);

    /// <summary>Gets the name or prefix of each call.</summary>
    public Func<string, CancellationToken, Task>? Fault { get; set; }

    /// <summary>Selects the names that listings omit.</summary>
    public Predicate<string> Hides { get; set; } = _ => false;

    /// <summary>Selects the names that cannot be deleted.</summary>
    public Predicate<string> Locks { get; set; } = _ => false;

    /// <summary>Like <see cref="Fault"/>, but only for writes.</summary>
    public Func<string, CancellationToken, Task> WriteFault { get; set; } = (_, _) => Task.CompletedTask;

    public string Location => inner.Location;

    public async IAsyncEnumerable<string> List(string prefix, string after,
        [System.Runtime.CompilerServices.EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Before(prefix, cancellationToken);
        await foreach (var name in inner.List(prefix, after, cancellationToken))
        {
            if (!Hides(name)) yield return name;
        }
    }

    public async Task Write(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        await Before(name, cancellationToken);
        await WriteFault(name, cancellationToken);
        await inner.Write(name, write, cancellationToken);
    }

    public async Task<Stream> Read(string name, CancellationToken cancellationToken)
    {
        await Before(name, cancellationToken);
        return await inner.Read(name, cancellationToken);
    }

    public async Task Delete(string name, CancellationToken cancellationToken)
    {
        await Before(name, cancellationToken);
        if (Locks(name)) throw new IOException("It is locked.");
        await inner.Delete(name, cancellationToken);
    }

    Task Before(string name, CancellationToken cancellation) => Fault?.Invoke(name, cancellation) ?? Task.CompletedTask;
}

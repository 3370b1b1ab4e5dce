using Akka.Event;
using AkkaRaft.Backups;
using AkkaRaft.Client;
using AkkaRaft.Storage;

namespace AkkaRaft;

public sealed partial class RaftClient
{
    /// <summary>The default time-out of a backup: 1 hour.</summary>
    public static readonly TimeSpan DefaultBackupTimeout = TimeSpan.FromHours(1);

    const int MostBackupTries = 6;

    /// <summary>Chunks in flight: enough to hide the delay of a network and of a busy node.</summary>
    static readonly (int Least, int Most) BackupWindow = (4, 32);

    /// <summary>The window shrinks above this delay, or a slow link would make the client repeat requests.</summary>
    static readonly TimeSpan BackupDelay = TimeSpan.FromMilliseconds(100);

    /// <summary>A node that lacks no more entries than this is up to date.</summary>
    const long SmallLag = 10_000;

    long _lastBackupRequest;

    /// <summary>
    /// Writes a backup of the running group to a file: its state at one moment of the log, with every write that was
    /// acknowledged before this call. The file appears when it is complete and durable.
    /// </summary>
    /// <param name="path">Until the file is complete, its name ends with <c>.partial</c>.</param>
    /// <param name="options">From which node, and whether a file may be overwritten.</param>
    /// <param name="progress">Is told how many bytes have come.</param>
    /// <param name="timeout">For all of it, including the wait for a leader and for unreachable nodes. After
    /// <see cref="RaftClientSettings.RequestTimeout"/> without a reply, another node is asked. Default:
    /// <see cref="DefaultBackupTimeout"/>, but a group that does not answer fails the backup early.</param>
    /// <param name="cancellationToken">Ends the backup; nothing of it is left.</param>
    /// <returns>
    /// What was written. The task fails with <see cref="RaftBackupException"/>, or, if no leader answers, with
    /// <see cref="NotLeaderException"/> or <see cref="NodeUnreachableException"/>.
    /// </returns>
    /// <exception cref="ArgumentException">The node in the options is no member.</exception>
    public async Task<RaftBackup> Backup(
        string path, RaftBackupOptions? options = null, IProgress<RaftBackupProgress>? progress = null,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        options ??= RaftBackupOptions.Default;
        var until = UntilOf(timeout ?? DefaultBackupTimeout);
        using var target = BackupFileTarget.Open(path, options.Overwrite);
        var backup = await Backup(target, options, progress, until, waitsForNodes: timeout is not null,
            cancellationToken).NoContext();
        if (DurableFolder.Warning(Path.GetDirectoryName(target.Name)!) is { } unsynced)
            Logging.GetLogger(_system, typeof(RaftClient)).Warning("{0}", unsynced);
        return backup;
    }

    /// <summary>
    /// Writes a backup of the running group to a stream, which stays open. Discard what a failed backup has written.
    /// Failing over to another node requires a seekable stream.
    /// </summary>
    /// <inheritdoc path="/*[not(self::summary)]"
    ///   cref="Backup(string, RaftBackupOptions?, IProgress{RaftBackupProgress}?, TimeSpan?, CancellationToken)"/>
    public async Task<RaftBackup> Backup(
        Stream stream, RaftBackupOptions? options = null, IProgress<RaftBackupProgress>? progress = null,
        TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(stream);
        var until = UntilOf(timeout ?? DefaultBackupTimeout);
        using var target = new BackupStreamTarget(stream);
        return await Backup(target, options ?? RaftBackupOptions.Default, progress, until,
            waitsForNodes: timeout is not null, cancellationToken).NoContext();
    }

    async Task<RaftBackup> Backup(BackupTarget target, RaftBackupOptions options,
        IProgress<RaftBackupProgress>? progress, TimeSpan until, bool waitsForNodes, CancellationToken cancellation)
    {
        var places = new Queue<(NodeId Node, NodeAddress Address)>();
        var last = "";
        // Time may bring back an unreachable node, but does not fix a snapshot that fails again and again.
        var (tries, unreachable) = (0, 0);
        for (; tries - unreachable < MostBackupTries && (tries == 0 || _intake.Now < until); tries++)
        {
            if (places.Count == 0)
            {
                if (tries > 0) await Pause(cancellation).NoContext();
                var leader = await GetLeaderStatus(waitsForNodes ? until : UntilOfStep(until), cancellation)
                    .NoContext();
                places = Places(leader, options.From);
            }

            var (node, address) = places.Dequeue();
            try
            {
                var ready = await AskForBackup(node, address, mayWait: places.Count == 0,
                    isForAnyNode: options.From is null, progress, until, cancellation).NoContext();
                if (ready.Outcome == BackupOutcome.NoSnapshots) throw BackupErrors.NoSnapshots(node);
                if (ready.Outcome != BackupOutcome.Ready)
                {
                    last = ready.Outcome == BackupOutcome.Working
                        ? $"node {node} did not finish its snapshot in time"
                        : ready.Why;
                    continue;
                }

                if (target.Begin() is not { } stream) throw BackupErrors.OneWay(last);
                if (await Pull(stream, target, node, address, ready, progress, until, cancellation).NoContext()
                    is { } whole)
                {
                    target.Commit();
                    return whole;
                }

                last = $"the snapshot at {ready.Snapshot!.Last} of node {node} was gone, or came with other bytes, "
                    + "before all of it had come";
            }
            catch (NodeUnreachableException silent)
            {
                last = silent.Message;
                if (waitsForNodes) unreachable++;
            }
        }

        throw BackupErrors.NotSent(tries, last);
    }

    /// <summary>The nodes to ask, the best one first. No write waits for a learner's disk.</summary>
    static Queue<(NodeId Node, NodeAddress Address)> Places(RaftStatus leader, NodeId? from)
    {
        var configuration = leader.Configuration!;
        if (from is { } wanted) return new([(wanted, NodeAddress.Parse(Known(configuration, wanted).Address))]);
        var others = leader.Peers.Where(peer => peer is { State: RaftPeerState.Replicate, HeardAgo: not null }
            && configuration.Find(peer.Node) is not null)
            .OrderBy(peer => peer.Lag > SmallLag)
            .ThenBy(peer => configuration.Find(peer.Node)!.Role != RaftMemberRole.Learner)
            .ThenBy(peer => peer.HeardAgo > TimeSpan.FromSeconds(1))
            .ThenBy(peer => peer.Lag)
            .ThenBy(peer => peer.Node)
            .Select(peer => peer.Node);
        return new(others.Append(leader.Node).Where(node => configuration.Find(node) is not null)
            .Select(node => (node, NodeAddress.Parse(configuration.Find(node)!.Address))));
    }

    /// <summary>
    /// Asks until the node has a snapshot, or cannot have one. A node at work says so every second or so.
    /// </summary>
    async Task<BackupReply> AskForBackup(
        NodeId node, NodeAddress address, bool mayWait, bool isForAnyNode, IProgress<RaftBackupProgress>? progress,
        TimeSpan until, CancellationToken cancellation)
    {
        var request = Interlocked.Increment(ref _lastBackupRequest);
        while (true)
        {
            progress?.Report(new RaftBackupProgress(node, 0, 0));
            var reply = await Begin((limit, deadline) => new BackupOperation(node, address, request, mayWait, limit,
                deadline) { IsForAnyNode = isForAnyNode }, Left(UntilOfStep(until)), cancellation).NoContext();
            if (reply.Outcome != BackupOutcome.Working || _intake.Now >= until) return reply;
        }
    }

    /// <summary>Copies the snapshot; null if the node does not have all of it any more.</summary>
    async Task<RaftBackup?> Pull(
        Stream stream, BackupTarget target, NodeId node, NodeAddress address, BackupReply ready,
        IProgress<RaftBackupProgress>? progress, TimeSpan until, CancellationToken cancellation)
    {
        var snapshot = ready.Snapshot!;
        var header = new BackupHeader(Settings.ClusterId, Settings.GroupId, node, snapshot,
            EntryTime(_time.GetUtcNow()), BackupHeader.ThisLibrary) { LastTime = ready.LastTime };
        using var writer = new BackupWriter(stream, header);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var window = new Queue<(Task<BackupChunk> Chunk, TimeSpan AskedAt)>();
        try
        {
            await writer.Begin(cancellation).NoContext();
            for (var (asked, size) = (0L, BackupWindow.Least); writer.Written < snapshot.Length;)
            {
                for (; window.Count < size && asked < snapshot.Length; asked += ready.PieceBytes)
                    window.Enqueue((Ask(asked), _intake.Now));
                var (chunk, askedAt) = window.Dequeue();
                var piece = await chunk.NoContext();
                size = Math.Clamp(_intake.Now - askedAt < BackupDelay ? size + 1 : size / 2, BackupWindow.Least,
                    BackupWindow.Most);
                if (piece.IsGone) return null;
                await writer.Add(piece.Bytes, cancellation).NoContext();
                progress?.Report(new RaftBackupProgress(node, writer.Written, snapshot.Length));
            }

            return await writer.End(cancellation).NoContext();
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw BackupTarget.NotWritten(target.Name, cause);
        }
        finally
        {
            // CancelAsync would leave the caller's scheduler.
#pragma warning disable CA1849
            ended.Cancel();
#pragma warning restore CA1849
            foreach (var left in window) _ = Forget(left.Chunk);
        }

        Task<BackupChunk> Ask(long offset)
        {
            var request = Interlocked.Increment(ref _lastBackupRequest);
            var bytes = (int)Math.Min(ready.PieceBytes, snapshot.Length - offset);
            return Begin((limit, deadline) => new BackupChunkOperation(node, address, request,
                SnapshotName.Of(snapshot), offset, bytes, limit, deadline), Left(UntilOfStep(until)), ended.Token);
        }
    }

    static async Task Forget(Task left)
    {
        try
        {
            await left.NoContext();
        }
        catch (Exception)
        {
            // The reason is known already.
        }
    }

    // The file has whole milliseconds.
    static DateTimeOffset EntryTime(DateTimeOffset time) =>
        DateTimeOffset.FromUnixTimeMilliseconds(time.ToUnixTimeMilliseconds());

    // One reply may not take longer than that of any other operation.
    TimeSpan UntilOfStep(TimeSpan until) => UntilOfStep(until, Settings.RequestTimeout);
}

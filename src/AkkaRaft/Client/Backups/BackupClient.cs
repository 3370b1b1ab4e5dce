using Akka.Event;
using AkkaRaft.Backups;
using AkkaRaft.Storage;

namespace AkkaRaft.Client;

/// <summary>The backup and resync calls of a <see cref="RaftClient"/>.</summary>
internal sealed class BackupClient(RequestChannel channel, StatusClient status, MembershipClient membership)
{
    const int MaxAttempts = 6;

    /// <summary>A node that lags by at most this many entries counts as up to date.</summary>
    const long SmallLag = 10_000;

    /// <summary>Chunks in flight: enough to hide the latency of the network and of a busy node.</summary>
    static readonly (int Min, int Max) Window = (4, 32);

    /// <summary>The window shrinks above this latency, or a slow link would cause needless retries.</summary>
    static readonly TimeSpan TargetLatency = TimeSpan.FromMilliseconds(100);

    /// <summary>Makes one attempt to store a snapshot; null if the download returns null.</summary>
    delegate Task<RaftBackup?> Save(StoredSnapshot snapshot, Func<Stream, Task<RaftBackup?>> download,
        string lastFailure);

    public async Task<RaftBackup> Backup(string path, RaftBackupOptions? options, BackupSetMark? set,
        IProgress<RaftBackupProgress>? progress, TimeSpan? timeout, CancellationToken cancellation)
    {
        var run = NewRun(options, progress, timeout, cancellation) with { Set = set };
        using var target = BackupFileTarget.Open(path, run.Options.Overwrite);
        var backup = await Backup(target, run).NoContext();
        if (DurableFolder.Warning(Path.GetDirectoryName(target.Name)!) is { } unsynced)
            channel.Log.Warning("{0}", unsynced);
        return backup;
    }

    public async Task<RaftBackup> Backup(Stream stream, RaftBackupOptions? options,
        IProgress<RaftBackupProgress>? progress, TimeSpan? timeout, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(stream);
        var run = NewRun(options, progress, timeout, cancellation);
        using var target = new BackupStreamTarget(stream);
        return await Backup(target, run).NoContext();
    }

    /// <summary>Writes a backup to a store, under a name that depends on its last entry.</summary>
    public Task<RaftBackup> Backup(IBackupStore store, Func<LogIndex, string> nameOf, CancellationToken cancellation) =>
        Backup(NewRun(null, null, null, cancellation), store.Location, async (snapshot, download, _) =>
        {
            RaftBackup? backup = null;
            try
            {
                await store.Write(nameOf(snapshot.Last.Index), async stream => backup =
                    await download(stream).NoContext() ?? throw new SnapshotGoneException(), cancellation).NoContext();
                return backup;
            }
            catch (SnapshotGoneException)
            {
                return null;
            }
        });

    public async Task<RaftBackup> Resync(NodeId node, NodeId from, string saveTo, TimeSpan? timeout,
        CancellationToken cancellation)
    {
        if (node == from) throw new ArgumentException($"Node {node} cannot be its own source. Nothing was changed.");
        var deadline = channel.DeadlineOf(timeout ?? RaftClient.DefaultBackupTimeout);
        var leader = await status.GetLeaderStatus(channel.StepDeadline(deadline), cancellation).NoContext();
        var address = AddressOf(node, leader);
        MembershipClient.Known(leader.Configuration!, from);
        var saved = await Backup(saveTo, new() { From = node }, set: null, null, timeout, cancellation).NoContext();
        if (timeout is null) deadline = channel.DeadlineOf(RaftClient.DefaultBackupTimeout);
        // An unhealthy leader transfers its leadership by itself, if any node can take over.
        if (leader.Node == node && leader.Machine.Condition == RaftMachineCondition.Healthy
            && leader.Configuration!.Members.Any(member => member.Id != node && member.Role == RaftMemberRole.Voter))
            await membership.TransferLeadership(null, StepTimeout(deadline), cancellation).NoContext();
        var resync = new ResyncOperation(node, address, from, channel.Time.GetUtcNow().UtcTicks);
        var reply = await channel.Ask(resync, channel.Left(deadline), cancellation).NoContext();
        return reply.Outcome == ResyncOutcome.Done ? saved : throw new ResyncFailedException(
            $"Node {node} has not replaced its state: {reply.Why}. Nothing was changed. Retry when that is resolved.");
    }

    Run NewRun(RaftBackupOptions? options, IProgress<RaftBackupProgress>? progress, TimeSpan? timeout,
        CancellationToken cancellation) => new(options ?? RaftBackupOptions.Default, progress,
        channel.DeadlineOf(timeout ?? RaftClient.DefaultBackupTimeout), timeout is not null, cancellation);

    Task<RaftBackup> Backup(BackupTarget target, Run run) => Backup(run, target.Name, async (_, download, last) =>
    {
        var backup = await download(target.Begin() ?? throw BackupErrors.NotSeekable(last)).NoContext();
        if (backup is not null) target.Commit();
        return backup;
    });

    async Task<RaftBackup> Backup(Run run, string target, Save save)
    {
        var sources = new Queue<(NodeId Node, NodeAddress Address)>();
        var last = "";
        // An unreachable node may come back, so it need not use up an attempt. A snapshot that keeps failing does.
        var (attempts, unreachable) = (0, 0);
        for (; attempts - unreachable < MaxAttempts && (attempts == 0 || channel.Now < run.Deadline); attempts++)
        {
            if (sources.Count == 0)
            {
                if (attempts > 0) await channel.Pause(run.Cancellation).NoContext();
                var deadline = run.HasTimeout ? run.Deadline : channel.StepDeadline(run.Deadline);
                var leader = await status.GetLeaderStatus(deadline, run.Cancellation).NoContext();
                sources = Sources(leader, run.Options.From);
            }

            var (node, address) = sources.Dequeue();
            try
            {
                var ready = await RequestSnapshot(node, address, mayWait: sources.Count == 0, run).NoContext();
                if (ready.Outcome == BackupOutcome.NoSnapshots) throw BackupErrors.NoSnapshots(node);
                if (ready.Outcome != BackupOutcome.Ready)
                {
                    last = ready.Outcome == BackupOutcome.Working
                        ? $"node {node} did not finish its snapshot in time"
                        : ready.Why;
                    continue;
                }

                var saved = save(ready.Snapshot!, stream => Download(stream, target, node, address, ready, run), last);
                if (await saved.NoContext() is { } backup) return backup;
                last = $"the snapshot at {ready.Snapshot!.Last} of node {node} was deleted during the transfer, or "
                    + "arrived with different bytes";
            }
            catch (NodeUnreachableException silent)
            {
                last = silent.Message;
                if (run.HasTimeout) unreachable++;
            }
        }

        throw BackupErrors.NotSent(attempts, last);
    }

    /// <summary>The nodes to ask, best first. Learners are preferred, because no write waits for their disks.</summary>
    static Queue<(NodeId Node, NodeAddress Address)> Sources(RaftStatus leader, NodeId? from)
    {
        var configuration = leader.Configuration!;
        var nodes = from is { } wanted ? [wanted] : leader.Peers
            .Where(peer => peer is { State: RaftPeerState.Replicate, HeardAgo: not null })
            .OrderBy(peer => peer.Lag > SmallLag)
            .ThenBy(peer => configuration.Find(peer.Node)?.Role != RaftMemberRole.Learner)
            .ThenBy(peer => peer.HeardAgo > TimeSpan.FromSeconds(1))
            .ThenBy(peer => peer.Lag)
            .ThenBy(peer => peer.Node)
            .Select(peer => peer.Node).Append(leader.Node).Where(node => configuration.Find(node) is not null);
        return new(nodes.Select(node => (node, AddressOf(node, leader))));
    }

    /// <summary>Polls until the node has a snapshot or cannot take one. Meanwhile it replies "working".</summary>
    async Task<BackupReply> RequestSnapshot(NodeId node, NodeAddress address, bool mayWait, Run run)
    {
        var requestId = channel.NextId();
        while (true)
        {
            run.Progress?.Report(new RaftBackupProgress(node, 0, 0));
            var request = new BackupOperation(node, address, requestId, mayWait, run.Options.From is null);
            var reply = await channel.Ask(request, StepTimeout(run.Deadline), run.Cancellation).NoContext();
            if (reply.Outcome != BackupOutcome.Working || channel.Now >= run.Deadline) return reply;
        }
    }

    /// <summary>Copies the snapshot; null if the node no longer has it, or the bytes do not match.</summary>
    async Task<RaftBackup?> Download(Stream stream, string target, NodeId node, NodeAddress address,
        BackupReply ready, Run run)
    {
        var snapshot = ready.Snapshot!;
        // Truncated to milliseconds, as the file stores it.
        var takenAt = DateTimeOffset.FromUnixTimeMilliseconds(channel.Time.GetUtcNow().ToUnixTimeMilliseconds());
        var header = new BackupHeader(channel.Settings.ClusterId, channel.Settings.GroupId, node, snapshot, takenAt,
            BackupHeader.ThisLibrary) { LastTime = ready.LastTime, Set = run.Set };
        using var writer = new BackupWriter(stream, header);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(run.Cancellation);
        var window = new Queue<(Task<BackupChunk> Chunk, TimeSpan AskedAt)>();
        try
        {
            await writer.Begin(run.Cancellation).NoContext();
            for (var (asked, size) = (0L, Window.Min); writer.Written < snapshot.Length;)
            {
                for (; window.Count < size && asked < snapshot.Length; asked += ready.PieceBytes)
                {
                    var request = new BackupChunkOperation(node, address, channel.NextId(), SnapshotName.Of(snapshot),
                        asked, (int)Math.Min(ready.PieceBytes, snapshot.Length - asked));
                    window.Enqueue((channel.Ask(request, StepTimeout(run.Deadline), ended.Token), channel.Now));
                }

                var (pending, askedAt) = window.Dequeue();
                var chunk = await pending.NoContext();
                size = Math.Clamp(channel.Now - askedAt < TargetLatency ? size + 1 : size / 2, Window.Min, Window.Max);
                if (chunk.IsGone) return null;
                await writer.Add(chunk.Bytes, run.Cancellation).NoContext();
                if (!run.HasTimeout) run.Deadline = channel.DeadlineOf(RaftClient.DefaultBackupTimeout);
                run.Progress?.Report(new RaftBackupProgress(node, writer.Written, snapshot.Length));
            }

            return await writer.End(run.Cancellation).NoContext();
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw BackupTarget.NotWritten(target, cause);
        }
        finally
        {
#pragma warning disable CA1849 // CancelAsync would leave the caller's scheduler.
            ended.Cancel();
#pragma warning restore CA1849
            foreach (var request in window) RequestChannel.Abandon(request.Chunk);
        }
    }

    static NodeAddress AddressOf(NodeId member, RaftStatus leader) =>
        NodeAddress.Parse(MembershipClient.Known(leader.Configuration!, member).Address);

    TimeSpan StepTimeout(TimeSpan deadline) => channel.Left(channel.StepDeadline(deadline));

    /// <summary>Makes a store discard an incomplete file.</summary>
    sealed class SnapshotGoneException : Exception;

    /// <summary>One call of Backup. It waits for unreachable nodes only if the caller has given a timeout.</summary>
    sealed record Run(RaftBackupOptions Options, IProgress<RaftBackupProgress>? Progress, TimeSpan Deadline,
        bool HasTimeout, CancellationToken Cancellation)
    {
        /// <summary>Without a timeout, each chunk postpones it: a large state may take hours on a slow link.</summary>
        public TimeSpan Deadline { get; set; } = Deadline;

        /// <inheritdoc cref="BackupHeader.Set" />
        public BackupSetMark? Set { get; init; }
    }
}

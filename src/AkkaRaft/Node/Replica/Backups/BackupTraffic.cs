using Akka.Actor;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Connects <see cref="BackupRequests"/> to the core and the snapshot store, on any node.</summary>
internal sealed class BackupTraffic(NodeContext context, ActiveNode node, OwnRequests requests, LeaderHints hints,
    DeterministicReplica deterministic)
{
    readonly BackupRequests _backups = new(context.Id, context.Settings.SnapshotChunkBytes);

    public void RequestSnapshots()
    {
        while (_backups.TakeWanted() is var (id, atLeast)) RequestSnapshot(id, atLeast);
    }

    public void OnTick()
    {
        _backups.OnTick(context.Now.Monotonic, context.Self);
        // The rate limit is for snapshots that nobody waits for. Each piece is still synced before the next one is
        // written, so a write of the log waits for at most one piece.
        if (_backups.IsWaiting) context.Children.SnapshotStore.Tell(new HurrySnapshot(long.MaxValue), context.Self);
    }

    public void Close(string why) =>
        _backups.RefuseAll($"node {context.Id} leaves its group: {QuotedError.Short(why)}", context.Self);

    public void OnRequest(BackupRequest request, IActorRef sender)
    {
        if (!request.IsForAnyNode) deterministic.KeepState();
        if (!node.State.Options.TakesSnapshots)
            sender.Tell(new BackupReply(context.Id, request.RequestId, BackupOutcome.NoSnapshots, ""), context.Self);
        else if (IsUnfitFor(request))
            sender.Tell(request.Refuse(context.Id, hints.Current, $"node {context.Id}: {context.Machine.Status}"),
                context.Self);
        else if (_backups.Ask(request, sender, context.Now.Monotonic, context.Self) is { } id)
            requests.Read(outcome => OnRead(id, outcome));
    }

    public void OnRequest(BackupChunkRequest request, IActorRef sender)
    {
        if (!node.State.Options.TakesSnapshots) sender.Tell(BackupChunk.Gone(context.Id, request), context.Self);
        else context.Children.SnapshotStore.Tell(
            new ReadBackupChunk(sender, request, Math.Min(request.Bytes, context.Settings.SnapshotChunkBytes)),
                context.Self);
    }

    public void OnChunkRead(BackupChunkRead read) => read.Client.Tell(
        read.Bytes is { } bytes
            ? new BackupChunk(context.Id, read.Request.RequestId, false, read.Request.Offset, bytes)
            : BackupChunk.Gone(context.Id, read.Request), context.Self);

    bool IsUnfitFor(BackupRequest request)
    {
        // An operator who names this node wants its state, whatever that is.
        if (!request.IsForAnyNode) return false;
        return node.Condition.IsSuspect || (node.Condition.IsStalled && node.State.Role != RaftRole.Leader);
    }

    void RequestSnapshot(long id, LogIndex atLeast) => requests.Snapshot(atLeast, stored => OnSnapshot(id, stored));

    void OnSnapshot(long id, StoredSnapshot? snapshot)
    {
        if (snapshot is null)
        {
            _backups.OnRefused(id,
                $"node {context.Id} could not take or store a snapshot; its log says why", context.Self);
            return;
        }

        if (!context.Options.Claim.IsCurrent)
        {
            _backups.OnRefused(id,
                $"node {context.Id} cannot verify that no other process runs as this node",
                context.Self);
            return;
        }

        // Pin it: a newer snapshot may replace it before the client requests the first chunk.
        context.Children.SnapshotStore.Tell(new LendSnapshot(SnapshotName.Of(snapshot)), context.Self);
        var log = node.State.Log;
        _backups.OnReady(id, snapshot,
            snapshot.Last.Index > log.Base.Index ? log[snapshot.Last.Index].Time : null, context.Self);
    }

    void OnRead(long id, Effect outcome)
    {
        if (outcome is ReadReady ready) _backups.OnRead(id, ready.Index);
        else OnRefused(id, (ReadRefused)outcome);
    }

    void OnRefused(long id, ReadRefused refused) => _backups.OnRefused(id, refused.Reason switch
    {
        RequestRefusal.NoLeader => $"node {context.Id} has heard no leader for an election timeout",
        RequestRefusal.Overloaded =>
            $"node {context.Id} has as many reads waiting as {Settings.SettingKeys.MaxPendingReads} allows",
        _ => $"node {context.Id} could not confirm what is committed",
    }, context.Self);
}

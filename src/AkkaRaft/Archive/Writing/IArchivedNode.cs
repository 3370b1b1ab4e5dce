using AkkaRaft.Node;

namespace AkkaRaft.Archive;

/// <summary>What scheduled backups and the log archive need from their node.</summary>
internal interface IArchivedNode
{
    RaftSettings Settings { get; }

    Task WhenStopped { get; }

    /// <summary>The commit index; null unless this node leads.</summary>
    Task<LogIndex?> CommittedAsLeader(CancellationToken cancellation);

    /// <summary>The term; null unless this node leads.</summary>
    Task<Term?> TermAsLeader(CancellationToken cancellation);

    /// <inheritdoc cref="RaftGroup.Read" />
    Task<CommittedPage?> Read(ReadCommitted read, CancellationToken cancellation);

    /// <inheritdoc cref="RaftGroup.OnArchived" />
    void OnArchived(LogIndex last);

    Task<RaftBackup> BackupTo(IBackupStore store, Func<LogIndex, string> nameOf, CancellationToken cancellation);
}

/// <summary>A running node. The simulation also has a copy of a cluster, which writes to the same store.</summary>
internal sealed class ArchivedNode(RaftGroup group) : IArchivedNode
{
    public RaftSettings Settings => group.Settings;

    public Task WhenStopped => group.WhenStopped;

    public async Task<LogIndex?> CommittedAsLeader(CancellationToken cancellation) =>
        (await group.GetProgress(cancellation).NoContext()).Status is { Role: RaftRole.Leader } status
            ? status.CommitIndex
            : null;

    public async Task<Term?> TermAsLeader(CancellationToken cancellation) =>
        (await group.GetProgress(cancellation).NoContext()).Status is { Role: RaftRole.Leader } status
            ? status.Term
            : null;

    public Task<CommittedPage?> Read(ReadCommitted read, CancellationToken cancellation) =>
        group.Read(read, cancellation);

    public void OnArchived(LogIndex last) => group.OnArchived(last);

    public Task<RaftBackup> BackupTo(IBackupStore store, Func<LogIndex, string> nameOf,
        CancellationToken cancellation) => group.Client.BackupTo(store, nameOf, cancellation);
}

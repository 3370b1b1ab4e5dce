using Akka.Actor;
using AkkaRaft.Node;
using AkkaRaft.Offline;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>
/// A stopped node's data: to read it, to recover from the loss of a majority, or to restore a backup. The node cannot
/// start while this is open. The actor system needs no remoting, and must not run a node of the same group.
/// </summary>
public sealed class RaftOfflineNode : IAsyncDisposable
{
    readonly RaftSetup _setup;
    readonly NodeIdentity _identity;

    OfflineStores _stores;
    RecoveredState _recovered;
    NodeState _state;
    EntryId? _restart;
    RepairPlan? _repair;
    LostRows? _lost;
    long _writes = 1;

    // Reports are compared: keep the list while its content is the same.
    IReadOnlyList<RaftMember> _moved = [];

    RaftOfflineNode(OfflineStores stores, RaftSetup setup, OfflineStartup startup)
    {
        (_stores, _setup) = (stores, setup);
        (_identity, _recovered) = (startup.Ready.Identity, startup.Ready.Recovered);
        (_restart, _repair) = (startup.Restart, startup.Repair);
        _state = StateOf(_recovered);
        _lost = stores.Contents.Term.Lost;
    }

    internal NodeState State => _state;

    internal OfflineStores Stores => _stores;

    /// <summary>What is stored.</summary>
    public RaftOfflineReport Report =>
        new(_identity.Cluster, _identity.Group, _identity.Node, _identity.Storage, _stores.DataPath)
        {
            Term = _state.Term,
            Base = Log.Base,
            LastEntry = Log.Last,
            LastEntryTime = Log.Last.Index == Log.Base.Index ? null : Log[Log.Last.Index].Time,
            SnapshotLast = _state.Snapshot?.Last,
            SnapshotBytes = _state.Snapshot?.Length ?? 0,
            Configuration = RaftConfiguration.Of(_state.Configurations.EffectiveIndex, _state.Configuration,
                _state.CommitIndex),
            Moved = Moved(_state.Configuration),
            Lost = _lost is { } lost ? new RaftLostRows(lost.Term, lost.Last) : null,
            Corruption = _repair?.Fault?.ToString(),
            MayHaveAcknowledged = _state.ReachesFloor(Log.Last) ? null : $"{_state.Repair!.Floor}",
        };

    RaftLog Log => _state.Log;

    /// <summary>Opens the data of a stopped node, verifies its snapshot, and changes nothing.</summary>
    /// <param name="system">Runs the journals.</param>
    /// <param name="settings">The node's settings; <see cref="RaftSettings.Members"/> and
    /// <see cref="RaftSettings.Join"/> are ignored.</param>
    /// <exception cref="RaftSettingsException">The settings are invalid.</exception>
    /// <exception cref="RaftStorageException">The data is missing, in use, another node's, or unreadable.</exception>
    /// <exception cref="RaftNodeException">The stored data contradicts itself.</exception>
    public static async Task<RaftOfflineNode> Open(ActorSystem system, RaftSettings settings)
    {
        ArgumentNullException.ThrowIfNull(system);
        ArgumentNullException.ThrowIfNull(settings);
        settings = settings.WithMembers().With("auto-join = off").WithJoin(true);
        settings.Validate();
        if (settings.JournalPluginId.Length == 0
            && !GroupFolder.IsUsed(GroupFolder.PathOf(settings.DataDir, settings.GroupId)))
            throw NothingThere(settings,
                $"{Path.GetFullPath(settings.DataDir)} is not a data folder of group \"{settings.GroupId}\"");
        var stores = await OfflineStores.OpenUnchanged(system, settings).NoContext();
        try
        {
            var setup = RaftSetup.Of(system);
            return new RaftOfflineNode(stores, setup, OfflineStartup.Run(settings, stores, stores.Contents, setup)
                ?? throw NothingThere(settings, $"{stores.DataPath} holds nothing of it"));
        }
        catch
        {
            await stores.DisposeAsync().NoContext();
            throw;
        }
    }

    /// <summary>
    /// Makes the data of a new cluster's node from a backup. Restore all initial members from one backup with the same
    /// <see cref="RaftSettings.Members"/>, or restore one and add the others. Use a new cluster id for each restore:
    /// two clusters with one id cannot tell their nodes and clients apart, and no check can notice it.
    /// </summary>
    /// <param name="system">Runs the journals.</param>
    /// <param name="settings">The node's settings, with the new cluster's id and initial members. The data folder must
    /// be empty or missing.</param>
    /// <param name="backup">A file that <c>RaftClient.Backup</c> made.</param>
    /// <returns>The node's data. Dispose it before you start the node.</returns>
    /// <exception cref="RaftSettingsException">The settings are invalid, or name the backup's own cluster.</exception>
    /// <exception cref="RaftBackupException">The file is not a backup, or is corrupt or unreadable. Nothing was
    /// changed.</exception>
    /// <exception cref="RaftStorageException">There is data already (nothing was changed), or the journals failed:
    /// empty the folder and try again.</exception>
    public static async Task<RaftOfflineNode> Restore(ActorSystem system, RaftSettings settings, string backup)
    {
        await BackupRestore.Run(system, settings, backup).NoContext();
        return await Open(system, settings).NoContext();
    }

    /// <summary>
    /// Makes this survivor the only voter, irreversibly. Use it only when a majority is lost. Acknowledged entries that
    /// this node lacks are lost; all its own are kept, committed or not. The new configuration has a new recovery
    /// epoch, so a lost node that comes back is refused (docs/troubleshooting.md). The started node leads at once.
    /// Start the other survivors with empty folders and <see cref="RaftSettings.Join" />.
    /// </summary>
    /// <param name="survivors">The remaining members, this node included. All others are removed.</param>
    /// <returns>What is stored afterwards.</returns>
    /// <exception cref="ArgumentException">
    /// This node is not in the list, or a listed node is not a member. Nothing was changed.
    /// </exception>
    /// <exception cref="RaftStorageException">Corruption has left nothing to keep. Or the journals failed: open the
    /// data again to see its state.</exception>
    public async Task<RaftOfflineReport> Recover(params IReadOnlyCollection<NodeId> survivors)
    {
        ArgumentNullException.ThrowIfNull(survivors);
        var entry = EntryOf(survivors);
        await FinishStartup().NoContext();
        // Record that this node is the only voter, but keep its VoteFloor (the last entry that it may have acknowledged
        // before losing data): the new entry reaches it, and without that entry the node must not start alone.
        if (_stores.Contents.Term.Basis is not null)
            await _stores.Rewrite(JournalKind.Term, new RewriteTerm(_recovered.Floor,
                new RepairBasis(entry.Configuration.RecoveryEpoch, IsOnlyVoter: true))).NoContext();
        // A term must be durable before an entry of it (B08).
        await _stores.Persist(new PersistTerm(entry.Term, _identity.Node)).NoContext();
        await _stores.Append(new AppendToLog(_writes++, _state.Log.Last, [entry])).NoContext();
        _recovered = _recovered with
            { Term = entry.Term, VotedFor = _identity.Node, Entries = [.. _recovered.Entries, entry] };
        _state = StateOf(_recovered);
        await ForgetLoss().NoContext();
        return Report;
    }

    /// <summary>The configuration that <see cref="Recover"/> would write.</summary>
    /// <param name="survivors">The remaining members, this node included.</param>
    /// <exception cref="ArgumentException">This node is not in the list, or a listed node is not a member.</exception>
    /// <exception cref="RaftStorageException">Corruption has left nothing to keep.</exception>
    public RaftConfiguration Plan(params IReadOnlyCollection<NodeId> survivors)
    {
        ArgumentNullException.ThrowIfNull(survivors);
        var entry = EntryOf(survivors);
        return RaftConfiguration.Of(entry.Index, entry.Configuration, entry.Index);
    }

    /// <summary>
    /// Gives this node the members' new addresses. Use it when so many have moved that no leader can be elected for
    /// <see cref="RaftClient.MoveMember" />: call it on each stopped member with the same list, then start them at
    /// their new addresses. Log, term and vote are unchanged. The next leader writes the addresses to the log, and so
    /// informs the members that were left out.
    /// </summary>
    /// <param name="members">All moved members, this one included, with canonical addresses. Replaces the last list; an
    /// empty one restores the log's addresses.</param>
    /// <returns>What is stored afterwards, with <see cref="RaftOfflineReport.Moved"/>.</returns>
    /// <exception cref="ArgumentException">
    /// A node is not a member, an address is invalid, or two are equal. Nothing was changed.
    /// </exception>
    /// <exception cref="RaftStorageException">The list cannot be stored. The previous one stays in force.</exception>
    public RaftOfflineReport ChangeAddresses(params IReadOnlyCollection<RaftMember> members)
    {
        AddressChange.Store(_stores, AddressChange.Plan(_state.Configuration, members));
        return Report;
    }

    /// <summary>The effect of <see cref="ChangeAddresses"/>: the members with new addresses.</summary>
    /// <param name="members">The moved members.</param>
    /// <exception cref="ArgumentException">A node is unknown, an address is invalid, or two are equal.</exception>
    public IReadOnlyList<RaftMember> PlanAddresses(params IReadOnlyCollection<RaftMember> members) =>
        [.. AddressChange.Plan(_state.Configuration, members).Select(moved => new RaftMember(moved.Id, moved.To))];

    /// <summary>Releases the data.</summary>
    public ValueTask DisposeAsync() => _stores.DisposeAsync();

    /// <summary>Whether this log shares an entry with the other one, and so can be made equal to it.</summary>
    internal bool CanFollow(RaftLog log) => LastInCommon(log) is not null;

    /// <summary>Moves to a later term, and copies the other log if the two share an entry.</summary>
    internal async Task Follow(RaftLog log, Term term)
    {
        await FinishStartup().NoContext();
        await _stores.Persist(new PersistTerm(term, null)).NoContext();
        _recovered = _recovered with { Term = term, VotedFor = null };
        if (LastInCommon(log) is { } common && common != log.Last)
        {
            var entries = new List<LogEntry>();
            for (var index = common.Index.Next; index <= log.Last.Index; index = index.Next) entries.Add(log[index]);
            await _stores.Append(new AppendToLog(_writes++, common, entries)).NoContext();
            var kept = _recovered.Entries.Where(entry => entry.Index <= common.Index);
            _recovered = _recovered with { Entries = [.. kept, .. entries] };
        }

        _state = StateOf(_recovered);
    }

    /// <summary>Lets the node start with what it has: an operator has accepted the loss.</summary>
    internal async Task ForgetLoss()
    {
        if (_lost is null) return;
        await _stores.ForgetLoss().NoContext();
        _lost = null;
    }

    // Discards what is corrupt, and finishes an interrupted snapshot installation, as a start would.
    async Task FinishStartup()
    {
        _stores = await _stores.ForWriting().NoContext();
        foreach (var (store, request) in _repair?.Steps ?? []) await _stores.Rewrite(store, request).NoContext();
        _repair = null;
        if (_restart is not { } logBase) return;
        await _stores.Append(new RestartLog(0, logBase)).NoContext();
        _restart = null;
    }

    EntryId? LastInCommon(RaftLog log)
    {
        var index = LogIndex.Min(Log.Last.Index, log.Last.Index);
        while (Log.TryGetId(index, out var here) && log.TryGetId(index, out var there))
        {
            if (here == there) return here;
            if (index == LogIndex.Zero) break;
            index = index.Previous;
        }

        return null;
    }

    // A newer address in the log wins.
    IReadOnlyList<RaftMember> Moved(Configuration configuration)
    {
        var moved = (_stores.Addresses?.Moved ?? [])
            .Where(member => configuration.Find(member.Id)?.Address == member.From)
            .Select(member => new RaftMember(member.Id, member.To));
        return _moved.SequenceEqual(moved) ? _moved : _moved = [.. moved];
    }

    ConfigurationEntry EntryOf(IReadOnlyCollection<NodeId> survivors)
    {
        if (_state.Log.Last == EntryId.Zero && !_state.ReachesFloor(EntryId.Zero))
            throw new RaftStorageException($"Node \"{_identity.Node}\" cannot be recovered: corruption has left "
                + $"nothing of its state{(_repair?.Fault is { } fault ? $" ({fault})" : "")}. No data was changed. "
                + "Start it if another node has the data; otherwise recover another node, or restore a backup.");
        var epoch = Math.Max(1, _setup.Entropy());
        return ManualRecovery.Plan(_state, survivors, epoch == _state.Configuration.RecoveryEpoch ? epoch + 1 : epoch,
            _setup.TimeProvider.GetUtcNow());
    }

    NodeState StateOf(RecoveredState recovered) =>
        new(_identity.Node, new CoreOptions(), recovered, 0,
            new Instant(_setup.TimeProvider.GetElapsedTime(0), _setup.TimeProvider.GetUtcNow()));

    static RaftStorageException NothingThere(RaftSettings settings, string why) => new(
        $"There is no data of node \"{settings.NodeId}\" of group \"{settings.GroupId}\" in cluster "
        + $"\"{settings.ClusterId}\": {why}. Nothing was changed. Check akka.raft.data-dir, cluster-id, group and "
        + "node-id.");
}

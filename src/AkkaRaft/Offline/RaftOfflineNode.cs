using Akka.Actor;
using AkkaRaft.Node;
using AkkaRaft.Offline;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft;

/// <summary>
/// A stopped node's data: to read it, to recover from the loss of a majority, or to restore a backup. The node cannot
/// start while this is open. The actor system needs no remoting, and must not run a node of the same group.
/// </summary>
public sealed partial class RaftOfflineNode : IAsyncDisposable
{
    readonly OfflineStores _stores;
    readonly RaftSetup _setup;
    readonly NodeIdentity _identity;

    RecoveredState _recovered;
    NodeState _state;
    EntryId? _restart;
    RepairPlan? _repair;
    long _writes = 1;

    // Reports are compared: keep the list while its content is the same.
    IReadOnlyList<RaftMember> _moved = [];

    RaftOfflineNode(OfflineStores stores, RaftSetup setup, StartupStep.Ready found, EntryId? restart,
        RepairPlan? repair)
    {
        _repair = repair;
        _stores = stores;
        _setup = setup;
        _identity = found.Identity;
        _recovered = found.Recovered;
        _state = StateOf(_recovered);
        _restart = restart;
        _lost = stores.Contents.Term.Lost;
    }

    internal OfflineStores Stores => _stores;

    /// <summary>What is stored.</summary>
    public RaftOfflineReport Report
    {
        get
        {
            var state = _state;
            var last = state.Log.Last;
            return new RaftOfflineReport(_identity.Cluster, _identity.Group, _identity.Node, _identity.Storage,
                _stores.Place)
            {
                Term = state.Term,
                Base = state.Log.Base,
                LastEntry = last,
                LastEntryTime = last.Index == state.Log.Base.Index ? null : state.Log[last.Index].Time,
                SnapshotLast = state.Snapshot?.Last,
                SnapshotBytes = state.Snapshot?.Length ?? 0,
                Configuration = RaftConfiguration.Of(state.Configurations.EffectiveIndex, state.Configuration,
                    state.CommitIndex),
                Moved = Moved(state.Configuration),
                Lost = _lost is { } lost ? new RaftLostRows(lost.Term, lost.Last) : null,
                Corruption = _repair?.Fault?.ToString(),
                MayHaveAcknowledged = state.ReachesFloor(last) ? null : $"{state.Repair!.Floor}",
            };
        }
    }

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
        settings = settings.WithMembers().WithAutoJoin(false).WithJoin(true);
        settings.Validate();
        if (settings.JournalPluginId.Length == 0 && !NodeStorage.Exists(settings.DataDir, settings.GroupId))
            throw NothingThere(settings,
                $"{Path.GetFullPath(settings.DataDir)} is no data folder of group \"{settings.GroupId}\"");
        var stores = await OfflineStores.Open(system, settings).NoContext();
        try
        {
            var setup = RaftSetup.Of(system);
            var (found, restart, repair) = PutTogether(settings, stores, stores.Contents, setup);
            return found is null
                ? throw NothingThere(settings, $"{stores.Place} holds nothing of it")
                : new RaftOfflineNode(stores, setup, found, restart, repair);
        }
        catch
        {
            await stores.DisposeAsync().NoContext();
            throw;
        }
    }

    /// <summary>
    /// Makes this survivor the only voter, irreversibly. Use it only when a majority is lost. Acknowledged entries that
    /// this node lacks are lost; all its own count, committed or not. The new configuration has a mark, by which a lost
    /// node that comes back is refused (docs/recovery.md). The started node leads at once. Start the other survivors
    /// with empty folders and <see cref="RaftSettings.Join"/>.
    /// </summary>
    /// <param name="survivors">The remaining members, this node included. All others are removed.</param>
    /// <returns>What is stored afterwards.</returns>
    /// <exception cref="ArgumentException">This node is not in the list, or a listed node is no member. Nothing was
    /// changed.</exception>
    /// <exception cref="RaftStorageException">Corruption has left nothing to keep. Or the journals failed: open the
    /// data again to see its state.</exception>
    public async Task<RaftOfflineReport> Recover(params IReadOnlyCollection<NodeId> survivors)
    {
        ArgumentNullException.ThrowIfNull(survivors);
        var entry = EntryOf(survivors);
        await Mend().NoContext();
        // A floor stays: the new entry reaches it, and without that entry the node must not start alone.
        if (_stores.Contents.Term.Basis is not null)
            await _stores.Rewrite(JournalKind.Term, new RewriteTerm(_recovered.Floor,
                new RepairBasis(entry.Configuration.RecoveryEpoch, IsOnlyVoter: true))).NoContext();
        // The term before its entry (B08).
        await _stores.Persist(new PersistTerm(entry.Term, _identity.Node)).NoContext();
        await _stores.Append(new AppendToLog(_writes++, _state.Log.Last, [entry])).NoContext();
        _recovered = _recovered with
            { Term = entry.Term, VotedFor = _identity.Node, Entries = [.. _recovered.Entries, entry] };
        _state = StateOf(_recovered);
        await ForgetLoss().NoContext();
        return Report;
    }

    // Discards what is corrupt, and finishes an interrupted snapshot installation, as a start would.
    async Task Mend()
    {
        foreach (var (where, request) in _repair?.Steps ?? []) await _stores.Rewrite(where, request).NoContext();
        _repair = null;
        if (_restart is not { } behind) return;
        await _stores.Append(new RestartLog(0, behind)).NoContext();
        _restart = null;
    }

    /// <summary>The configuration that <see cref="Recover"/> would write.</summary>
    /// <param name="survivors">The remaining members, this node included.</param>
    /// <exception cref="ArgumentException">This node is not in the list, or a listed node is no member.</exception>
    /// <exception cref="RaftStorageException">Corruption has left nothing to keep.</exception>
    public RaftConfiguration Plan(params IReadOnlyCollection<NodeId> survivors)
    {
        ArgumentNullException.ThrowIfNull(survivors);
        var entry = EntryOf(survivors);
        return RaftConfiguration.Of(entry.Index, entry.Configuration, entry.Index);
    }

    /// <summary>Releases the data.</summary>
    public ValueTask DisposeAsync() => _stores.DisposeAsync();

    /// <summary>The state after a start; null without data.</summary>
    static (StartupStep.Ready? Found, EntryId? Restart, RepairPlan? Repair) PutTogether(RaftSettings settings,
        OfflineStores stores, OfflineContents contents, RaftSetup setup)
    {
        var startup = new Startup(settings, "", stores.Place, stores.HasSnapshots, setup.Entropy) { IsOffline = true };
        // A loss must not stop an inspection.
        startup.On(contents.Term with { Lost = null });
        startup.On(contents.Log);
        startup.On(contents.Snapshots);
        if (contents.Unreadable is { } unreadable) startup.On(unreadable);
        var step = startup.On(new MachineStarted([], [], []) { TakesSnapshots = stores.HasSnapshots });
        EntryId? restart = null;
        while (true)
        {
            switch (step)
            {
                case StartupStep.RestartTheLog { Base: var behind }:
                    restart = behind;
                    step = startup.On(new EntriesPersisted(0, behind));
                    break;
                case StartupStep.RestoreTheMachine { Snapshot: var snapshot }:
                    step = startup.On(new SnapshotRestored(snapshot.Last));
                    break;
                case StartupStep.Rewrite { Plan: var plan }:
                    return PutTogether(settings, stores, After(plan, contents), setup) with { Repair = plan };
                case StartupStep.Ready ready:
                    return (ready, restart, null);
                default:
                    return (null, null, null);
            }
        }
    }

    /// <summary>What the stores will hold when the plan is carried out.</summary>
    static OfflineContents After(RepairPlan plan, OfflineContents before)
    {
        var term = before.Term with { Floor = plan.Floor, HasOneCopy = false, IsLogOutdated = false };
        return plan.Log is not { } log ? before with { Term = term } : new OfflineContents(term,
            new LogJournalRecovered(term.Identity!.Storage, log.Entries) { Base = log.Base },
            new SnapshotsRecovered(plan.Snapshot), null);
    }

    ConfigurationEntry EntryOf(IReadOnlyCollection<NodeId> survivors)
    {
        if (_state.Log.Last == EntryId.Zero && !_state.ReachesFloor(EntryId.Zero))
            throw new RaftStorageException($"Node \"{_identity.Node}\" cannot be recovered: corruption has left "
                + $"nothing of its state{(_repair?.Fault is { } fault ? $" ({fault})" : "")}. No data was changed. "
                + "Start it if another node has the data; otherwise recover another node, or restore a backup.");
        var mark = Math.Max(1, _setup.Entropy());
        return ManualRecovery.Plan(_state, survivors, mark == _state.Configuration.RecoveryEpoch ? mark + 1 : mark,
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

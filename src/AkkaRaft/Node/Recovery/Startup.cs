using AkkaRaft.Serialization;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>The next action of a <see cref="Startup"/>.</summary>
internal abstract record StartupStep
{
    public sealed record Wait : StartupStep
    {
        public static readonly Wait Instance = new();
    }

    public sealed record InitializeLog(StorageId Storage) : StartupStep;

    /// <summary>Stores the identity. The node sends no handshake before that is durable.</summary>
    public sealed record Store(NodeIdentity Identity) : StartupStep;

    /// <summary>Records that acknowledged rows are missing, so that later starts refuse too.</summary>
    public sealed record RecordLoss(LostRows Lost) : StartupStep;

    public sealed record Ready(NodeIdentity Identity, RecoveredState Recovered, MachineTypes Admitted,
        bool TakesSnapshots) : StartupStep
    {
        /// <summary>The recovery epoch of the node's data; null if the log journal has stored none.</summary>
        public ulong? History { get; init; }

        /// <summary>The last entry that the state machine could not apply, and no longer needs.</summary>
        public LogIndex Obsolete { get; init; }

        /// <summary>The capabilities that all members had agreed on, as of the snapshot.</summary>
        public Capabilities? Agreed { get; init; }

        /// <summary>Whether the group was transactional, as of the snapshot.</summary>
        public bool IsTransactional { get; init; }

        /// <summary>The stored facts that a self-repair needs; null if the node cannot repair itself yet.</summary>
        public RepairBasis? Basis { get; init; }

        /// <summary>See <see cref="AcceptedAttempts"/>.</summary>
        public IReadOnlyList<Configuration> Attempts { get; init; } = [];
    }

    /// <summary>One step of a repair plan.</summary>
    public sealed record Rewrite(RepairPlan Plan, JournalKind Where, object Request) : StartupStep;

    /// <summary>The repair plan is complete: the startup begins again with what is stored now.</summary>
    public sealed record Reopen : StartupStep;

    /// <summary>Starts again after a pause, because the fault may be transient.</summary>
    public sealed record Retry(NodeFault Fault) : StartupStep;

    /// <summary>The log does not continue the snapshot, and must restart after it.</summary>
    public sealed record RestartTheLog(EntryId Base) : StartupStep;

    public sealed record RestoreTheMachine(StoredSnapshot Snapshot) : StartupStep;
}

/// <summary>
/// Decides from the recovered storage whether this is a new node, a known one, or one that must not start. A node that
/// has lost its vote or its log is not the same voter: it could undo what a majority agreed on.
/// </summary>
internal sealed class Startup(RaftSettings settings, string address, string dataPath, bool hasSnapshots,
    Func<ulong> entropy)
{
    TermJournalRecovered? _term;
    LogJournalRecovered? _log;
    MachineStarted? _machine;
    SnapshotsRecovered? _snapshots = hasSnapshots ? null : new SnapshotsRecovered(null);
    RecoveredLog? _recovered;
    bool _logIsChecked;
    LogIndex _obsolete;
    bool _isLogRestarted;
    bool _isMachineRestored;
    Capabilities? _agreed;
    bool _isTransactional;
    bool _restarting;
    bool _restoring;
    NodeIdentity? _identity;
    StorageId? _logStorage;
    bool _initializingLog;
    bool _storing;
    bool _recording;
    SnapshotUnreadable? _unreadable;
    (RepairPlan Plan, IEnumerator<(JournalKind Store, object Request)> Steps)? _repair;

    /// <summary>Decodes the stored commands to check them; null if nobody will apply them.</summary>
    public IPayloadCodec? Codec { get; init; }

    public JournalClaim Claim { get; init; } = new();

    /// <summary>See <see cref="NodeRepairs.Remembered"/>.</summary>
    public RecoveredLog? Remembered { get; init; }

    /// <summary>Consecutive failures before this start.</summary>
    public int Failures { get; init; }

    /// <summary>Whether an operator opens the data offline, and may accept a loss that a node would not.</summary>
    public bool IsOffline { get; init; }

    public StartupStep On(object answer)
    {
        if (_repair is not null) return answer is Rewritten ? NextOfRepair() : StartupStep.Wait.Instance;
        switch (answer)
        {
            case SnapshotUnreadable unreadable:
                _unreadable = unreadable;
                _snapshots ??= new SnapshotsRecovered(null);
                break;
            case TermJournalRecovered term:
                _term = term;
                _identity = term.Identity;
                break;
            case LogJournalRecovered log:
                _log = log;
                _logStorage = log.Storage;
                break;
            case MachineStarted machine:
                _machine = machine;
                break;
            case LogCreated created:
                _logStorage = created.Storage;
                break;
            case SnapshotsRecovered snapshots:
                _snapshots = snapshots;
                break;
            case EntriesPersisted:
                _isLogRestarted = true;
                break;
            case SnapshotRestored restored:
                (_agreed, _isTransactional) = (restored.Agreed, restored.IsTransactional);
                _isMachineRestored = true;
                break;
            case LossStored { Lost: var lost }:
                _term = _term! with { Lost = lost };
                break;
            case IdentityStored stored:
                _identity = stored.Identity;
                break;
        }

        return Next();
    }

    StartupStep Next()
    {
        if (_term is null || _log is null || _machine is null || _snapshots is null) return StartupStep.Wait.Instance;
        if (_term.Lost is { } lost) throw RefuseLoss(lost);
        if (Claim.Lost is { } missing)
            return _identity is null
                ? throw RefuseLoss(missing)
                : Once(ref _recording, new StartupStep.RecordLoss(missing));
        if (_identity is null)
            return (_log.Fault ?? _unreadable?.Fault) is { } fault ? Unrepaired(fault, null, false) : FirstStart();
        if (_logStorage != _identity.Storage && (_logStorage is not null || _term.Basis is null) && _log.Fault is null)
            throw Refuse($"the log belongs to storage {_logStorage?.ToString() ?? "(none: the log is gone)"}, the "
                + $"node to storage {_identity.Storage}",
                "Restore both journals from the same backup, or remove the node and add it again with an empty "
                + "folder.");
        // A term is stored before its entries (B08): this term journal is an older copy, and may lack a vote.
        var reached = _log.Entries is [.., var last] ? last.Term : _log.Base.Term;
        if (_snapshots.Newest is { } newest && newest.Last.Term > reached) reached = newest.Last.Term;
        if (reached > _term.Term) throw Refuse($"the log reaches term {reached}, the stored term is {_term.Term}",
            "Restore both journals from the same backup, or remove the node and add it again with an empty folder.");
        Check(_identity);
        if (Repair(_term with { Identity = _identity }, _log with { Storage = _logStorage }) is { } step) return step;
        CheckSnapshots(_machine, _snapshots.Newest);
        return Reconcile(_log, _snapshots.Newest) ?? new StartupStep.Ready(_identity, Recovered(_term, _identity),
            new MachineTypes(_machine, Codec), _machine.TakesSnapshots && hasSnapshots)
        {
            History = _log.History, Agreed = _agreed, Obsolete = _obsolete, Basis = _term.Basis,
            Attempts = _term.Attempts ?? [], IsTransactional = _isTransactional,
        };
    }

    /// <summary>The first step of a repair, or a retry; null if nothing is corrupt.</summary>
    StartupStep? Repair(TermJournalRecovered term, LogJournalRecovered log)
    {
        var hasPeers = IsOffline || term.Basis is { IsOnlyVoter: false };
        if (RepairPlan.Of(term, log, _snapshots!.Newest, _unreadable, Remembered) is not { } plan)
        {
            var last = RecoveredLog.Of(_snapshots.Newest, log.Base, log.Entries)!.Last;
            return hasPeers || term.Floor is not { } floor || floor.IsReachedBy(last) ? null
                : throw Refuse($"its repair was interrupted: it may have acknowledged {floor}, its log ends at {last}, "
                    + "and no other node votes", Remedies.OfCorruption);
        }

        // Without a new log, only a copy of the vote is written again.
        var canRepair = plan.Log is null || (term.Basis is not null && (hasPeers || !plan.NeedsPeers));
        if (plan.Fault is { } fault && Decide(fault, canRepair) != Recovery.Repair)
            return Unrepaired(fault, term, keepsEntries: plan.Log is { Last.Index.Value: > 0 });
        _repair = (plan, plan.Steps.GetEnumerator());
        return NextOfRepair();
    }

    StartupStep NextOfRepair() => _repair is var (plan, steps) && steps.MoveNext()
        ? new StartupStep.Rewrite(plan, steps.Current.Store, steps.Current.Request)
        : new StartupStep.Reopen();

    Recovery Decide(NodeFault fault, bool canRepair) => RecoveryPolicy.For(fault, new Circumstances(IsRunning: false,
        canRepair, IsOffline ? ReadErrorException.MaxAttempts : Failures, IsOffline ? 0 : int.MaxValue));

    StartupStep Unrepaired(NodeFault fault, TermJournalRecovered? term, bool keepsEntries)
    {
        if (Decide(fault, canRepair: false) == Recovery.Restart) return new StartupStep.Retry(fault);
        var why = fault.Kind == FaultType.Permanent ? ""
            : term?.Basis is null ? " It cannot repair itself: that needs a data folder, and format 5."
            : " It cannot repair itself: no other node votes.";
        var reason = fault.Component == JournalKind.Snapshots ? RaftNodeFailure.SnapshotUnreadable
            : RaftNodeFailure.RefusedToStart;
        throw new RaftNodeException(reason, $"Node \"{settings.NodeId}\" refuses to start: {dataPath} cannot be used: "
            + $"{fault}.{why} Nothing was changed. "
            + (term?.Basis is null || !keepsEntries ? Remedies.OfLostEnd : Remedies.OfCorruption), fault.Cause);
    }

    /// <summary>
    /// Restores the snapshot and aligns the log with it, which a crash may have prevented. Null when done.
    /// </summary>
    StartupStep? Reconcile(LogJournalRecovered log, StoredSnapshot? snapshot)
    {
        _recovered ??= RecoveredLog.Of(snapshot, log.Base, log.Entries)!;
        if (snapshot is not null && !_isMachineRestored)
            return Once(ref _restoring, new StartupStep.RestoreTheMachine(snapshot));
        // Only now is the snapshot known to be intact. If it is not, a repair continues from the old log.
        if (_recovered.MustRestart && !_isLogRestarted)
            return Once(ref _restarting, new StartupStep.RestartTheLog(_recovered.Base));
        if (!_logIsChecked) CheckCommands(snapshot?.Last.Index ?? LogIndex.Zero);
        return null;
    }

    void CheckCommands(LogIndex applied)
    {
        _logIsChecked = true;
        if (Codec is not { } codec) return;
        var commands = new StoredCommands(_machine!, codec);
        var toApply = (int)Math.Max(0, applied - _recovered!.Base.Index);
        var covered = EntryList.Of(_recovered.Entries, ..toApply);
        _obsolete = LogIndex.Max(commands.LastObsolete(covered, _agreed),
            _isTransactional ? LogIndex.Zero : StoredKeys.LastObsolete(_machine!.Tables, covered));
        var entries = EntryList.Of(_recovered.Entries, toApply..);
        if ((commands.WhyNot(entries, _agreed) ?? WhyNotTheseKeys(entries)) is { } why)
            throw new RaftNodeException(RaftNodeFailure.RefusedToStart,
                $"Node \"{settings.NodeId}\" refuses to start: {why}. Nothing was changed, and no data is lost.");
    }

    string? WhyNotTheseKeys(EntryList entries)
    {
        if (_machine!.Tables.Count == 0) return null;
        var keys = new StoredKeys(_machine.Tables, entries, _agreed);
        return keys.WhyChanged(isTransactional: _machine.TransactionsSince is not null);
    }

    static StartupStep Once(ref bool asked, StartupStep step)
    {
        if (asked) return StartupStep.Wait.Instance;
        asked = true;
        return step;
    }

    RecoveredState Recovered(TermJournalRecovered term, NodeIdentity identity) =>
        new(term.Term, term.VotedFor, identity.FirstConfiguration, _recovered!.Entries)
        {
            Storage = identity.Storage, Base = _recovered.Base, Snapshot = _snapshots!.Newest,
            Floor = term.Floor, RepairId = term.Floor is null ? 1 : Math.Max(1, entropy()),
        };

    void CheckSnapshots(MachineStarted machine, StoredSnapshot? snapshot)
    {
        if (machine.TakesSnapshots && !hasSnapshots)
        {
            throw new RaftNodeException(RaftNodeFailure.RefusedToStart,
                $"Node \"{settings.NodeId}\" refuses to start: its state machine takes snapshots, and there is no "
                + $"place for them: {settings.PathOf(SettingKeys.JournalPluginId)} = \"{settings.JournalPluginId}\" "
                + $"names a journal of the application, and {settings.PathOf(SettingKeys.SnapshotPluginId)} is empty. "
                + "Nothing was changed. Name a durable snapshot-store plug-in there.");
        }

        if (snapshot is not null && !machine.TakesSnapshots)
            throw Refuse($"it holds a snapshot, up to entry {snapshot.Last}, and the state machine cannot restore any",
                "Register its snapshots with Snapshot(take, restore).");
    }

    /// <summary>
    /// The log's storage id is written before the identity, so after a crash between the two, the next start adopts the
    /// empty log.
    /// </summary>
    StartupStep FirstStart()
    {
        if (_log!.Entries.Count > 0 || _log.Base != EntryId.Zero || _snapshots!.Newest is not null)
            throw Refuse("it holds a log, but the node's identity, term and vote are gone",
            "Restore both journals from the same backup, or remove the node and add it again with an empty folder.");
        if (SettingsRules.TooManyMembers(settings) is { } tooMany)
            throw new RaftNodeException(RaftNodeFailure.RefusedToStart,
                $"{settings.Refusal} {tooMany} Nothing was changed.");
        // A node with an identity may have moved (thesis 4.1). An initial member must be at the address that the others
        // expect.
        if (settings is { Join: false, Self: { } self } && self.Address != address)
        {
            throw new RaftNodeException(RaftNodeFailure.RefusedToStart, $"Node \"{settings.NodeId}\" refuses to start: "
                + $"{settings.PathOf(SettingKeys.Members)} has \"{self}\", but the ActorSystem's own address is "
                + $"\"{address}\". They must be exactly equal, because Akka.Remote drops messages to any other "
                + "spelling. Nothing was changed. Correct the entry on all nodes, or "
                + "akka.remote.dot-netty.tcp.public-hostname and public-port (else hostname and port) on this one; in "
                + "a service's settings they are Host and Port.");
        }

        if (_logStorage is not { } storage)
            return _initializingLog
                ? StartupStep.Wait.Instance
                : Once(ref _initializingLog,
                    new StartupStep.InitializeLog(new StorageId($"{entropy():x16}{entropy():x16}")));
        return Once(ref _storing, new StartupStep.Store(new NodeIdentity(settings.ClusterId, settings.GroupId,
            settings.NodeId, storage, settings.AutoJoin ? Configuration.Empty : settings.ToFirstConfiguration())));
    }

    void Check(NodeIdentity stored)
    {
        const string Remedy = "Point akka.raft.data-dir to the right folder, or remove the node and add it again with "
            + "an empty folder.";
        if (stored.Cluster != settings.ClusterId)
            throw Refuse($"it was made for cluster \"{stored.Cluster}\" (storage id {stored.Storage}), the "
                + $"configuration says cluster \"{settings.ClusterId}\"", Remedy);
        if (stored.Group != settings.GroupId || stored.Node != settings.NodeId)
            throw Refuse($"it was made for node \"{stored.Node}\" of group \"{stored.Group}\", the configuration says "
                + $"node \"{settings.NodeId}\" of group \"{settings.GroupId}\"", Remedy);
        // The settings do not know of a recovery.
        var configured = settings.ToFirstConfiguration(stored.FirstConfiguration.RecoveryEpoch);
        // Join and auto-join only decide what an empty folder becomes.
        if (settings.Join || settings.AutoJoin || stored.FirstConfiguration.Equals(configured)) return;
        throw stored.FirstConfiguration.Members.IsEmpty
            ? Refuse("it joined its cluster, but the configuration says that it bootstrapped one with the members "
                + $"{configured}",
                $"Set {settings.PathOf(SettingKeys.Join)} = on, or {settings.PathOf(SettingKeys.AutoJoin)} = on.")
            : Refuse($"its cluster was bootstrapped with the members {stored.FirstConfiguration}, but the "
            + $"configuration says {configured}",
            "List the cluster's initial members, identically on every node; the log has the current members and their "
            + "addresses. If all members have new addresses and no longer find each other, run recover --addresses, or "
            + "RaftOfflineNode.ChangeAddresses, on each of them.");
    }

    RaftNodeException RefuseLoss(LostRows lost)
    {
        var last = _log!.Last;
        return new RaftNodeException(RaftNodeFailure.RefusedToStart,
            $"Node \"{settings.NodeId}\" refuses to start: {dataPath} has lost data that the node had confirmed. The "
            + $"node had stored term {lost.Term} and its log up to entry {lost.Last}; now it has term {_term!.Term} "
            + $"and entry {last.Index}. This happens when a database fails over to a standby without the newest rows, "
            + "or when an old copy is put back. If most of the group's nodes run, remove this one and add it again "
            + "with an empty folder. If the others also refuse to start, recover the group from the node with the most "
            + "complete log: recover --lost-rows, or RaftOfflineGroup (docs/databases.md).");
    }

    RaftNodeException Refuse(string why, string remedy) =>
        new(RaftNodeFailure.RefusedToStart,
            $"Node \"{settings.NodeId}\" refuses to start: {dataPath} cannot be used: {why}. Nothing was changed. "
            + $"{remedy}");
}

using Akka.Actor;
using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Acts on the machine's <see cref="Fitness"/>. A node in standby votes, replicates and serves backups, but runs no
/// handler. It runs its trial, tells its peers and its host, and says whether it should lead.
/// </summary>
/// <remarks>
/// Standby is no refusal to start, because the node must catch up before it can judge, and the group needs its vote.
/// </remarks>
internal sealed class Standby(NodeContext context, ActiveNode node, Agreement agreement, PeerLinks peers,
    FatalHandlers fatal, MigrationMajority majority, TrialTurn trial)
{
    static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(5);
    static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(5);

    Fitness _logged = Fitness.Serving;
    TimeSpan? _retryAt;
    TimeSpan _retryPause = FirstRetry;
    bool _hasHadLeader;
    bool _hasCaughtUp;
    bool _wasIdle;

    // A node that is started with an old build is part of a rollback, which must not go on after a migration.
    bool _wasUpToDate;

    /// <summary>Why this build needs a person, as a clause with the remedy; null if it does not.</summary>
    public string? Finding
    {
        get
        {
            if (!_hasCaughtUp) return null;
            if (Fitness.Kind == FitnessKind.Unfit) return Fitness.Why;
            if (Fitness.Kind is not (FitnessKind.Untried or FitnessKind.Rehearsed) || !fatal.IsMigrationFatal)
                return null;
            return "two nodes have died in its steps or its trial, or have run them for longer than "
                + context.Settings.PathOf(SettingKeys.MigrationTimeout);
        }
    }

    /// <summary>For the callers of a leader in standby.</summary>
    public string? WhyRefused
    {
        get
        {
            if (Finding is { } finding) return finding;
            if (Fitness.NeedsMigration && majority.WaitsFor is { } what) return $"its migration waits for {what}";
            return Fitness.Why;
        }
    }

    public string? Problem => Finding is not { } finding ? null
        : $"its build serves nothing, because {finding}. Nothing was changed. Deploy a corrected build or the previous "
            + "one, or remove the cause and run akkaraft holds release build.";

    /// <summary>
    /// Whether no leader should transfer to this node. Unless its trial has failed, it must not delay an election, nor
    /// the transfer that lets it migrate.
    /// </summary>
    public bool AvoidsLeading
    {
        get
        {
            if (!Fitness.IsStandby) return false;
            return IsUnfit || (HasLeader && !MayMigrate);
        }
    }

    /// <summary>On a follower: whether it would begin the migration at once, and its leader never would.</summary>
    public bool WantsToLead
    {
        get
        {
            if (Fitness.Kind != FitnessKind.Rehearsed || !IsCurrent || !MayMigrate) return false;
            if (!node.State.Quorum.Contains(context.Id)) return false;
            return node.State.Leader is not null && !majority.LeaderMigrates;
        }
    }

    /// <summary>On a leader: whether it is in standby, and may not begin a migration now.</summary>
    public bool CannotEndByItself => Fitness.IsStandby && IsCurrent && !MayMigrate;

    /// <summary>Whether the standby lasts until a person acts, or until a member returns.</summary>
    public bool IsStuck
    {
        get
        {
            if (IsUnfit) return true;
            if (!Fitness.NeedsMigration || !majority.HasAskedAll) return false;
            var hasOneDiedInSteps = majority.InSteps.Exists(peer => !majority.Answers(peer));
            return !majority.IsReached || hasOneDiedInSteps;
        }
    }

    /// <summary>
    /// A member in standby may have another build of this version, or a process whose other groups have passed.
    /// </summary>
    public bool OthersMayMigrate => IsUnfit || context.Options.Rehearsals.Unfinished(except: Group) is not null;

    /// <summary>
    /// Why a deployment must not go on to the next node; null if it may. This is a health check's description, so it
    /// leaves out <see cref="Finding"/>, which may quote rows and exceptions.
    /// </summary>
    public string? WhyNotReady
    {
        get
        {
            // Nodes that start in turn have no leader until a majority is up, and could not judge before.
            if (!IsOn || !_hasHadLeader) return null;
            if (!_hasCaughtUp) return "is behind its leader, and cannot tell yet whether its build fits the data.";
            if (Finding is not null)
                return "is in standby: its build serves nothing. Its log and akkaraft holds say why, and what to do.";
            if (agreement is { IsTransactional: false, HasMigration: true })
                return "has a Migration, which cannot be rehearsed before the group has switched to transactions. The "
                    + "switch ends rollback, so deploy it first, in a build without the Migration or any later "
                    + "Version.";
            return HoldsDeployment ? "is in standby. Its log and akkaraft status say why." : null;
        }
    }

    Fitness Fitness => context.Machine.Fitness;

    GroupId Group => context.Settings.GroupId;

    TimeSpan Now => context.Monotonic;

    // Only a transactional machine has a standby.
    bool IsOn => agreement.TransactionsSince is not null;

    bool IsUnfit => Fitness.Kind == FitnessKind.Outdated || Finding is not null;

    bool HoldsDeployment => Fitness.Kind switch
    {
        FitnessKind.Untried => true,
        FitnessKind.Rehearsed => majority.IsReached,
        FitnessKind.Outdated => !_wasUpToDate,
        _ => false,
    };

    bool HasLeader => node.State.Role == RaftRole.Leader
        || (node.State.Leader is not null && Now - node.State.LeaderContact < context.Settings.ElectionTimeoutMin);

    /// <summary>Whether the state is recent and sound, so that the machine's verdict on it counts.</summary>
    bool IsCurrent
    {
        get
        {
            var state = node.State;
            if (state.IsMachineRestoring || node.Condition.IsSuspect) return false;
            if (state.Role == RaftRole.Leader) return node.HasAppliedFirstEntry;
            return state.Leader is not null && Now - LocalReads.FreshAt(state) <= NodeProgress.OldestState;
        }
    }

    bool MayMigrate => Fitness.NeedsMigration && !IsUnfit && !trial.IsClaimed && majority.WaitsFor is null;

    bool IsInSteps => context.Machine.IsEvaluatingMigration || trial.IsClaimed;

    public void Start()
    {
        if (!IsOn) context.Options.Rehearsals.Report(Group, Rehearsal.NotNeeded);
    }

    public void OnTrialEnded(IActorRef machine) => trial.OnEnded(machine);

    public void OnTick()
    {
        if (IsOn) majority.OnTick();
    }

    /// <summary>Runs the trial when it is this node's turn, and reports the build's state.</summary>
    /// <param name="isMigrating">Whether this node leads, and runs a migration or is about to.</param>
    public void Advance(bool isMigrating)
    {
        if (!IsOn) return;
        var isIdle = _hasCaughtUp && !Fitness.IsStandby && !IsInSteps;
        if (isIdle && _wasIdle && ReferenceEquals(_logged, Fitness)) return;
        _wasIdle = isIdle;
        if (node.State.Leader is not null) _hasHadLeader = true;
        if (IsCurrent)
        {
            _hasCaughtUp = true;
            if (Fitness.Kind != FitnessKind.Outdated) _wasUpToDate = true;
            LogChange();
        }

        if (Fitness.NeedsMigration) majority.ObserveLeader();
        trial.Advance(isWanted: !isMigrating && WantsTrial());
        context.Options.Replica?.IsInStandby = Fitness.IsStandby;
        context.Options.Rehearsals.Report(Group, OwnRehearsal());
        peers.Announce(OwnBuildState(), Now, context.Self);
    }

    /// <summary>On a leader without a successor: repeats a trial that threw, with a growing pause.</summary>
    public void RetryIfDue()
    {
        if (Fitness.Cause is null || trial.IsRunning) return;
        _retryAt ??= Now + _retryPause;
        if (Now < _retryAt) return;
        _retryAt = null;
        _retryPause = 2 * _retryPause < LongestRetry ? 2 * _retryPause : LongestRetry;
        trial.Forget();
    }

    public void OnLeadershipLost() => _retryAt = null;

    public RaftStatus AddTo(RaftStatus status)
    {
        if (!Fitness.NeedsMigration || IsUnfit || majority.WaitsFor is not { } what) return status;
        if (status.Upgrade is not { } upgrade) return status;
        var heldUp = upgrade.HeldUp.Append($"the migration waits for {what}");
        return status with { Upgrade = upgrade with { HeldUp = [.. heldUp] } };
    }

    bool WantsTrial()
    {
        if (Fitness.Kind != FitnessKind.Untried || IsUnfit || !IsCurrent) return false;
        if (node.State.Leader is null) return false;
        // A trial without steps never waits for the leader's: that leader may hang, and would then have no successor.
        if (!Fitness.NeedsMigration) return true;
        // A leader that is about to migrate needs no rehearsal, unless several groups wait for each other's.
        var isMigrationNext = majority.IsReached && majority.LeaderMigrates;
        return !isMigrationNext || context.Options.Rehearsals.HasOthers(except: Group);
    }

    Rehearsal OwnRehearsal()
    {
        // A new group has no data to lose, and may bootstrap only when all nodes have the build that adds it.
        if (!_hasCaughtUp) return node.State.Log.Last == EntryId.Zero ? Rehearsal.NotNeeded : Rehearsal.Pending;
        if (!Fitness.IsStandby || Fitness.Kind == FitnessKind.Outdated) return Rehearsal.NotNeeded;
        return Fitness.Kind == FitnessKind.Rehearsed ? Rehearsal.Passed : Rehearsal.Pending;
    }

    BuildState OwnBuildState()
    {
        // Steps that are queued behind a hang do not run. If the others waited for them, none would take over.
        var hangsElsewhere =
            context.Machine.Status.Condition == RaftMachineCondition.Stalled && !context.Machine.Activity.IsMigrating;
        if (IsInSteps && !hangsElsewhere) return BuildState.InSteps;
        if (IsUnfit) return BuildState.Unfit;
        return Fitness.IsStandby ? BuildState.Standby : BuildState.Serves;
    }

    // MachineHealth logs a finding.
    void LogChange()
    {
        var (before, now) = (_logged, Fitness);
        if (ReferenceEquals(before, now)) return;
        _logged = now;
        if (now.Accepted is { } accepted && accepted != before.Accepted)
            context.Log.Warning("node {0}: its schema is accepted, although {1}.", context.Id, accepted);
        if (now.Cause is { } cause)
            context.Log.Error(UserErrors.Restore(cause), "node {0}: {1}. Nothing was changed.", context.Id, now.Why);
        else if (now.IsStandby && now.Kind != FitnessKind.Unfit && now.Why != before.Why)
            context.Log.Info("node {0}: is in standby, because {1}.", context.Id, now.Why);
        else if (before.IsStandby && !now.IsStandby) context.Log.Info("node {0}: its standby has ended.", context.Id);
    }
}

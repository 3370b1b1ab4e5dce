using Akka.Actor;
using Akka.Event;
using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// Acts on the machine's <see cref="Fitness"/>. A node in standby votes, replicates and serves backups, but runs no
/// handler. It runs its trial, tells its peers and its host, and moves the leadership to where it is of use.
/// </summary>
/// <remarks>
/// Standby is no refusal to start, because the node must catch up before it can judge, and the group needs its vote.
/// </remarks>
internal sealed class Standby(NodeContext context, ActiveNode node, Agreement agreement, PeerLinks peers,
    FatalHandlers fatal, MigrationMajority majority, LeaderMigration migration, TrialTurn trial,
    StandbyHandover handover) : INodeFeature
{
    static readonly TimeSpan FirstRetry = TimeSpan.FromSeconds(5);
    static readonly TimeSpan LongestRetry = TimeSpan.FromMinutes(5);

    Fitness _logged = Fitness.Serving;
    (TimeSpan? At, TimeSpan Pause) _retry = (null, FirstRetry);
    bool _hasHadLeader;
    bool _hasCaughtUp;
    bool _wasIdle;

    // A node that is started with an old build is part of a rollback, which must not go on after a migration.
    bool _wasUpToDate;

    /// <summary>Why this build needs a person, as a clause with the remedy; null if it does not.</summary>
    public string? Finding => !_hasCaughtUp ? null
        : Fitness.Kind == FitnessKind.Unfit ? Fitness.Why
        : Fitness.Kind is FitnessKind.Untried or FitnessKind.Rehearsed && fatal.IsMigrationFatal
            ? "two nodes have died in its steps or its trial, or have run them for longer than "
                + context.Settings.PathOf(SettingKeys.MigrationTimeout)
        : null;

    /// <summary>For the callers of a leader in standby.</summary>
    public string? WhyRefused => Finding
        ?? (Fitness.NeedsMigration && majority.WaitsFor is { } what ? $"its migration waits for {what}" : Fitness.Why);

    public string? Problem => Finding is not { } finding ? null
        : $"its build serves nothing, because {finding}. Nothing was changed. Deploy a corrected build or the previous "
            + "one, or remove the cause and run akkaraft holds release build.";

    /// <summary>
    /// Whether the node announces a stall, so that no leader of any release transfers to it. Unless its trial has
    /// failed, it must not delay an election, nor the transfer that lets it migrate.
    /// </summary>
    public bool AvoidsLeading => Fitness.IsStandby && (IsUnfit || (HasLeader && !MayMigrate));

    /// <summary>On a leader: whether requests wait, because it will serve or hand over soon.</summary>
    public bool HoldsRequests => Fitness.IsStandby && node.State.Role == RaftRole.Leader
        && (!IsStuck || handover.HasSuccessor(OthersMayMigrate));

    /// <summary>
    /// Why a deployment must not go on to the next node; null if it may. This is a health check's description, so it
    /// leaves out <see cref="Finding"/>, which may quote rows and exceptions.
    /// </summary>
    /// <remarks>Nodes that start in turn have no leader until a majority is up, and could not judge before.</remarks>
    public string? WhyNotReady => agreement.TransactionsSince is null || !_hasHadLeader ? null
        : !_hasCaughtUp ? "is behind its leader, and cannot tell yet whether its build fits the data."
        : Finding is not null
            ? "is in standby: its build serves nothing. Its log and akkaraft holds say why, and what to do."
        : agreement is { IsTransactional: false, HasMigration: true }
            ? "has a Migration, which cannot be rehearsed before the group has switched to transactions. The switch "
                + "ends rollback, so deploy it first, in a build without the Migration or any later Version."
        : Fitness.Kind == FitnessKind.Untried || (Fitness.Kind == FitnessKind.Rehearsed && majority.IsReached)
            || (Fitness.Kind == FitnessKind.Outdated && !_wasUpToDate)
            ? "is in standby. Its log and akkaraft status say why."
        : null;

    Fitness Fitness => context.Machine.Fitness;

    GroupId Group => context.Settings.GroupId;

    TimeSpan Now => context.Now.Monotonic;

    bool IsUnfit => Fitness.Kind == FitnessKind.Outdated || Finding is not null;

    bool HasLeader => node.State.Role == RaftRole.Leader
        || (node.State.Leader is not null && Now - node.State.LeaderContact < context.Settings.ElectionTimeoutMin);

    bool IsCurrent => !node.State.IsMachineRestoring && !node.State.IsStateSuspect
        && (node.State.Leadership is { } leader ? node.State.Applied >= leader.FirstIndex
            : node.State.Leader is not null && Now - LocalReads.FreshAt(node.State) <= NodeProgress.OldestState);

    bool MayMigrate => Fitness.NeedsMigration && !IsUnfit && !trial.IsClaimed && majority.WaitsFor is null;

    // Steps that are queued behind a hang do not run. If the others waited for them, none would take over.
    bool HangsElsewhere =>
        context.Machine.Status.Condition == RaftMachineCondition.Stalled && !context.Machine.Activity.IsMigrating;

    bool IsStuck => IsUnfit || (Fitness.NeedsMigration && majority.HasAskedAll
        && (!majority.IsReached || majority.InSteps.Exists(peer => !majority.Answers(peer))));

    // A leader that is about to migrate needs no rehearsal, unless several groups wait for each other's. A trial
    // without steps never waits for the leader's, because that leader may hang, and would then have no successor.
    bool WantsTrial => Fitness.Kind == FitnessKind.Untried && !IsUnfit && IsCurrent && !migration.IsUnderWay
        && node.State.Leader is { } leader && (!Fitness.NeedsMigration || !majority.IsReached
            || !majority.WillMigrate(leader) || context.Options.Rehearsals.HasOthers(except: Group));

    // A member in standby may have another build of this version, or a process whose other groups have passed.
    bool OthersMayMigrate => IsUnfit || context.Options.Rehearsals.Unfinished(except: Group) is not null;

    public void Start()
    {
        if (agreement.TransactionsSince is null) context.Options.Rehearsals.Report(Group, hasPassed: null);
    }

    public bool OnMessage(object message, IActorRef sender)
    {
        if (message is TrialEnded) trial.OnEnded(sender);
        return message is TrialEnded or TransferReply;
    }

    public void OnTick()
    {
        if (agreement.TransactionsSince is not null) majority.OnTick();
    }

    public void AfterMessage()
    {
        var isIdle = _hasCaughtUp && !Fitness.IsStandby && !migration.IsEvaluating && !trial.IsClaimed;
        if (agreement.TransactionsSince is null || (isIdle && _wasIdle && ReferenceEquals(_logged, Fitness))) return;
        _wasIdle = isIdle;
        _hasHadLeader |= node.State.Leader is not null;
        _hasCaughtUp |= IsCurrent;
        _wasUpToDate |= IsCurrent && Fitness.Kind != FitnessKind.Outdated;
        trial.Advance(WantsTrial);
        if (IsCurrent) Act();
        Report();
    }

    public void OnLeadershipLost(string why) => _retry.At = null;

    public RaftStatus AddTo(RaftStatus status) =>
        Fitness.NeedsMigration && status.Upgrade is { } upgrade && !IsUnfit && majority.WaitsFor is { } what
            ? status with { Upgrade = upgrade with { HeldUp = [.. upgrade.HeldUp, $"the migration waits for {what}"] } }
            : status;

    void Act()
    {
        if (!ReferenceEquals(_logged, Fitness)) Log(_logged, _logged = Fitness);
        if (node.State.Role != RaftRole.Leader) handover.AskToLead(MayMigrate && Fitness.Kind == FitnessKind.Rehearsed);
        else if (Fitness.IsStandby && !migration.IsUnderWay && !MayMigrate
            && !handover.TryGiveUp(OthersMayMigrate)) RetryIfDue();
    }

    // No member can serve, so another attempt holds up nobody.
    void RetryIfDue()
    {
        if (Fitness.Cause is null || trial.IsRunning || Now < (_retry.At ??= Now + _retry.Pause)) return;
        _retry = (null, 2 * _retry.Pause < LongestRetry ? 2 * _retry.Pause : LongestRetry);
        trial.Forget();
    }

    void Report()
    {
        context.Options.Replica?.IsInStandby = Fitness.IsStandby;
        // A group that this release adds has no data to lose, and may bootstrap only when all nodes have the release.
        context.Options.Rehearsals.Report(Group, !_hasCaughtUp ? node.State.Log.Last == EntryId.Zero ? null : false
            : !Fitness.IsStandby || Fitness.Kind == FitnessKind.Outdated ? null
            : Fitness.Kind == FitnessKind.Rehearsed);
        var state = (migration.IsEvaluating || trial.IsClaimed) && !HangsElsewhere ? BuildState.InSteps
            : IsUnfit ? BuildState.Unfit
            : Fitness.IsStandby ? BuildState.Standby
            : BuildState.Serves;
        peers.Announce(state, Now, context.Self);
    }

    // MachineHealth logs a finding.
    void Log(Fitness before, Fitness now)
    {
        if (now.Accepted is { } accepted && accepted != before.Accepted)
            context.Log.Warning("node {0}: its schema is accepted, although {1}.", context.Id, accepted);
        if (now.Cause is { } cause)
            context.Log.Error(UserErrors.Restore(cause), "node {0}: {1}. Nothing was changed.", context.Id, now.Why);
        else if (now.IsStandby && now.Kind != FitnessKind.Unfit && now.Why != before.Why)
            context.Log.Info("node {0}: is in standby, because {1}.", context.Id, now.Why);
        else if (before.IsStandby && !now.IsStandby) context.Log.Info("node {0}: its standby has ended.", context.Id);
    }
}

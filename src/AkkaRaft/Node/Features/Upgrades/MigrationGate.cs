using AkkaRaft.Settings;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

internal enum MigrationVerdict
{
    NotNow,

    /// <summary>Only the first answers to a new leader are missing, so requests should wait for the version.</summary>
    Soon,

    Due,
}

/// <summary>Decides whether a leader may attempt a migration, and explains why it does not.</summary>
/// <remarks>
/// A step may hang or end its process. So an attempt at <c>Version</c> steps begins only while all members are up and
/// healthy: whatever the step does, it then takes down one member and never a majority. After two such deaths it is
/// withheld. A <c>Migration</c> has its own rule, in <see cref="MigrationMajority"/>.
/// </remarks>
internal sealed class MigrationGate(NodeContext context, ActiveNode node, Agreement agreement, FatalHandlers fatal,
    IndexUpkeep indexes, MachineStarted machine, MigrationMajority majority, TrialTurn trial)
{
    (int Version, int Format, FailedStep Step)? _failed;
    (Term Term, TimeSpan Until) _grace;

    /// <summary>On a leader: why its <c>Version</c> steps need an operator; null if they do not.</summary>
    public string? Finding => Pending is not { } version ? null
        : FailureOf(version)?.ToString() ?? (!IsWithheld ? null
            : "two leaders have died in its steps, or have run them for longer than "
                + context.Settings.PathOf(SettingKeys.MigrationTimeout));

    public string? Problem => Finding is not { } finding ? null
        : $"the group cannot migrate to version {Pending}, because {finding}. Nothing was changed, and the group keeps "
            + $"serving in version {agreement.Version}. Deploy a corrected step or the previous build, or remove the "
            + "cause and run akkaraft migration retry.";

    /// <summary>The agreement that ends an attempt which begins now.</summary>
    public Capabilities Gained => NeedsMigration ? majority.Shared : agreement.SharedBy(node.State.Configuration)!;

    public string? HeldUp => Pending is { } version && WaitsFor(version) is { } what
        ? $"version {version} of the state machine waits for {what}"
        : null;

    /// <summary>The version that all members have, if this node leads and the group runs an older one.</summary>
    int? Pending => machine.Version > agreement.Version && agreement.IsTransactional
        && !context.Machine.Fitness.IsStandby
        && node.State is { Leadership: { } leader } state && state.Applied >= leader.FirstIndex
        && agreement.VersionSharedBy(state.Configuration) is var shared && shared > agreement.Version ? shared : null;

    bool NeedsMigration => context.Machine.Fitness.NeedsMigration;

    bool IsWithheld => fatal.IsMigrationFatal;

    // In format 6 each node runs the steps, and a node of release 0.4 knows neither tracked rows nor indexes.
    bool AwaitsFormat => FormatSwitch.IsPending(node.State) || ((machine.HasTrackedTables || machine.Indexes.Count > 0)
        && node.State.LastMoment.Format < Formats.Migrations);

    IEnumerable<Progress> Absent => node.State.Leadership!.Peers.Values.Where(peer => peer.Leaves is null
        && !(peer is { HasAnswered: true, Machine: RaftMachineCondition.Healthy, IsRepairing: false }
            && peer.State != ProgressState.Snapshot
            && context.Now.Monotonic - peer.LastContact <= context.Settings.ElectionTimeoutMax));

    /// <summary>Whether the members still allow a version. One that was rolled back might stop at it.</summary>
    public bool Allows(int version) => NeedsMigration ? majority.IsReached && majority.WaitsForRelease is null
        : agreement.VersionSharedBy(node.State.Configuration) >= version;

    public MigrationVerdict Judge()
    {
        if (NeedsMigration) return MayMigrate() ? MigrationVerdict.Due : MigrationVerdict.NotNow;
        if (Pending is not { } version || FailureOf(version) is not null || IsWithheld || AwaitsFormat
            || node.State.IsStateSuspect || indexes.IsBuilding == true) return MigrationVerdict.NotNow;
        if (!Absent.Any()) return indexes.IsBuilding is null ? MigrationVerdict.Soon : MigrationVerdict.Due;

        var now = context.Now.Monotonic;
        if (_grace.Term != node.State.Term) _grace = (node.State.Term, now + (2 * context.Settings.HeartbeatInterval));
        return now < _grace.Until && Absent.All(peer => !peer.HasAnswered)
            ? MigrationVerdict.Soon
            : MigrationVerdict.NotNow;
    }

    /// <summary>Each leader tries once, because every attempt holds up all requests.</summary>
    public void OnFailed(EvaluateMigration request, FailedStep step) =>
        _failed = (request.Gained.Version, request.Basis.Moment.Format, step);

    public void ForgetFailure() => _failed = null;

    bool MayMigrate() => node.State is { Leadership: { } leader, IsStateSuspect: false } state
        && state.Applied >= leader.FirstIndex && agreement.Version < machine.Version && !IsWithheld && !trial.IsClaimed
        && context.Machine.Fitness.Kind is var kind && (kind == FitnessKind.Rehearsed || (kind == FitnessKind.Untried
            && !context.Options.Rehearsals.HasOthers(except: context.Settings.GroupId)))
        && majority.WaitsFor is null;

    FailedStep? FailureOf(int version) =>
        _failed is { } failed && (failed.Version, failed.Format) == (version, node.State.LastMoment.Format)
            ? failed.Step
            : null;

    string? WaitsFor(int version) => FailureOf(version) is { } failure ? $"an operator, because {failure}"
        : IsWithheld ? "an operator, because two leaders have died or hung in its steps"
        : AwaitsFormat ? $"format {node.State.LastMoment.Format + 1}"
        : indexes.IsBuilding == true ? "the indexes that are being built"
        : Absent.Any() ? $"node {string.Join(", node ", Absent.Select(peer => peer.Node))} to be up and healthy"
        : null;
}

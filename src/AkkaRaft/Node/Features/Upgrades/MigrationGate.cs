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
/// A step may hang or end its process. So an attempt begins only while all members are up and healthy: whatever the
/// step does, it then takes down one member and never a majority. After two such deaths it is withheld.
/// </remarks>
internal sealed class MigrationGate(NodeContext context, ActiveNode node, Agreement agreement, FatalHandlers fatal,
    IndexUpkeep indexes, MachineStarted machine)
{
    (int Version, int Format, FailedStep Step)? _failed;
    (Term Term, TimeSpan Until) _grace;

    /// <summary>On a leader: why the migration needs an operator; null if it does not.</summary>
    public string? Problem => Pending is not { } version || (FailureOf(version) is null && !IsWithheld) ? null
        : $"the group cannot migrate to version {version}, because "
            + (FailureOf(version)?.ToString() ?? "two leaders have died in its steps, or have run them for longer than "
                + context.Settings.PathOf(SettingKeys.MigrationTimeout))
            + $". Nothing was changed, and the group keeps serving in version {agreement.Version}. Deploy a corrected "
            + "step or the previous build, or remove the cause and run akkaraft migration retry.";

    public string? HeldUp => Pending is { } version && WaitsFor(version) is { } what
        ? $"version {version} of the state machine waits for {what}"
        : null;

    /// <summary>The version that all members have, if this node leads and the group runs an older one.</summary>
    int? Pending => machine.Version > agreement.Version && agreement.IsTransactional
        && node.State is { Leadership: { } leader } state && state.Applied >= leader.FirstIndex
        && agreement.VersionSharedBy(state.Configuration) is var shared && shared > agreement.Version ? shared : null;

    bool IsWithheld => fatal.IsMigrationFatal;

    // In format 6 each node runs the steps, and a node of release 0.4 knows neither tracked rows nor indexes.
    bool AwaitsFormat => FormatSwitch.IsPending(node.State) || ((machine.HasTrackedTables || machine.Indexes.Count > 0)
        && node.State.LastMoment.Format < Formats.Migrations);

    IEnumerable<Progress> Absent => node.State.Leadership!.Peers.Values.Where(peer => peer.Leaves is null
        && !(peer is { HasAnswered: true, Machine: RaftMachineCondition.Healthy, IsRepairing: false }
            && peer.State != ProgressState.Snapshot
            && context.Now.Monotonic - peer.LastContact <= context.Settings.ElectionTimeoutMax));

    public MigrationVerdict Judge()
    {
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

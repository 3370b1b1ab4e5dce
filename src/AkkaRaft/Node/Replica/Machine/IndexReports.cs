using Akka.Event;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>On every node: keeps the machine's latest <see cref="IndexReport"/>, and asks for a new one.</summary>
internal sealed class IndexReports(NodeContext context, ActiveNode node, MachineStarted machine)
{
    /// <summary>In place of a term, for a report that asks for no work.</summary>
    public const long NoLeadership = 0;

    static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(250);

    readonly List<Action> _waiting = [];

    // The machine that has yet to answer. One that was replaced never does.
    MachineActivity? _asked;
    TimeSpan _askedAt;
    LogIndex _askedAfter;
    bool _isOutdated = true;

    public bool HasIndexes { get; } = machine.Indexes.Count > 0;

    public IndexReport Latest { get; private set; } = new(Leadership: -1, []);

    /// <summary>Calls back once, when no index is being built or the leadership has ended.</summary>
    public void AfterBuild(Action retry) => _waiting.Add(retry);

    public void ReleaseWaiting()
    {
        var retries = _waiting.ToArray();
        _waiting.Clear();
        foreach (var retry in retries) retry();
    }

    public void Invalidate() => _isOutdated = true;

    /// <summary>Asks the machine for a report, unless the latest one is current.</summary>
    /// <param name="leadership">The term in which this node leads, or <see cref="NoLeadership"/>.</param>
    /// <returns>Whether <see cref="Latest"/> is current.</returns>
    public bool Refresh(long leadership)
    {
        if (!HasIndexes || _asked == context.Machine.Activity || node.State.IsMachineRestoring) return false;
        if (!_isOutdated && _asked is null && Latest.Leadership == leadership) return true;
        _asked = context.Machine.Activity;
        _askedAt = context.Monotonic;
        _askedAfter = node.State.Applied;
        _isOutdated = false;
        context.Children.Machine.Tell(new ReportIndexes(leadership), context.Self);
        return false;
    }

    public void OnReport(IndexReport report)
    {
        if (report.Leadership != NoLeadership && report.IsBuilding != Latest.IsBuilding && !node.Condition.IsStandby)
            context.Log.Info("node {0}: {1}", context.Id, report.IsBuilding
                ? "builds indexes. The requests that need them are retried meanwhile." : "no longer builds an index.");
        Latest = report;
        _asked = null;
        context.Machine.Indexes = report.Indexes;
        if (!report.IsBuilding) ReleaseWaiting();
    }

    public void OnTick()
    {
        if (!HasIndexes || context.Monotonic - _askedAt < ReportInterval) return;
        // Halted work becomes due again by time alone.
        if (_askedAfter != node.State.Applied || Latest.Problem is not null || _waiting.Count > 0) Invalidate();
    }

    /// <summary>The machine hides the rows that are due by the majority's time.</summary>
    public void ShareClockSkew()
    {
        if (machine.Expiries.Count > 0) context.Machine.Activity.ClockSkew = context.ClockStatus.Skew ?? TimeSpan.Zero;
    }

    public RaftStatus AddTo(RaftStatus status) => HasIndexes ? status with { Indexes = Latest.Indexes } : status;
}

using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Cluster;

/// <summary>Stops a node's transactional handlers at a table access, since no time passes while they run.</summary>
internal sealed class InjectedStop
{
    /// <summary>About what a handler reaches within a node's limit. It ends an endless one.</summary>
    const long MostAccesses = 50_000_000;

    HandlerRun? _last;

    /// <summary>The table access at which the next client's request is stopped; 0 for none.</summary>
    public int At { get; set; }

    /// <summary>Whether the last run was stopped. It says so only once.</summary>
    public bool TakeStopped()
    {
        (var isStopped, _last) = (_last is { IsStopped: true }, null);
        if (isStopped) At = 0;
        return isStopped;
    }

    // Not a timer or a delivery, which would be held until an operator resumes it.
    public void Arm(HandlerRun run) =>
        (_last, run.AccessesUntilStop) = (run, At > 0 && run.Claim is not null ? At : MostAccesses);
}

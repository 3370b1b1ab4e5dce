using System.Diagnostics;
using AkkaRaft.Node;
using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Testing;

/// <summary>Stops an endless handler in a <see cref="MachineTester{T}"/>, which has no node to do so.</summary>
internal static class RunLimit
{
    /// <returns>A timer that must be disposed when the handler has returned.</returns>
    public static IDisposable Start(MachineActivity activity, RaftSettings settings)
    {
        var limit = TimeSpan.FromDays(Math.Min(1, MachineLiveness.StallsUntilHung * settings.StallTimeout.TotalDays));
        // It repeats, because a short limit may pass before the run has begun.
        return new Timer(_ => Stop(activity, limit), null, limit, limit);
    }

    static void Stop(MachineActivity activity, TimeSpan limit)
    {
        if (Debugger.IsAttached) return;
        activity.Run?.TryStop(new TimeoutException($"The handler was stopped after {Phrase.Time(limit)}. Check it for "
            + "an endless loop, or raise the StallTimeout of the tester's Limits."));
    }
}

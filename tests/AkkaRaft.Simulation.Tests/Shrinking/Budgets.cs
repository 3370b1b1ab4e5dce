using AkkaRaft.TestKit.Shrinking;

namespace AkkaRaft.Simulation.Tests.Shrinking;

internal static class Budgets
{
    /// <summary>Has no time limit, because on a busy machine that would decide how far a run shrinks.</summary>
    public static ShrinkBudget OfRuns(int maxRuns = 400) => new(maxRuns, TimeSpan.MaxValue);
}

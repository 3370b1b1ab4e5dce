using AkkaRaft.Benchmarks.Contenders;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>The first contender is ours. <c>Folder</c> is on the measured disk and is deleted.</summary>
internal sealed record ComparisonPlan(IReadOnlyList<IContender> Contenders, string Folder, int Rounds, TimeSpan WarmUp,
    TimeSpan Measured)
{
    /// <summary>Also latency over offered load, fail-over, and <see cref="Bars.OwnBar.All"/>.</summary>
    public bool Full { get; init; }

    /// <summary>The parts that were finished before an interruption, and are not measured again.</summary>
    public ComparisonResult? Resumed { get; init; }

    /// <summary>Taken at the start, because the checkout may be edited during the run.</summary>
    public string SourceHash { get; } = InterruptedRun.HashOfSource();

    public int Kills { get; init; }
}

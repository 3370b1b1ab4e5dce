using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>What a node knows of its group's projections. Metrics read it on other threads.</summary>
internal sealed class ProjectionBoard(IReadOnlyList<ProjectionSource> declared, TimeProvider time)
{
    public IReadOnlyList<ProjectionSource> Declared => declared;

    /// <summary>As of the last applied entry.</summary>
    public ProjectionView Stored { get; set; } = ProjectionView.Empty;

    /// <summary>While this node leads: the projections that have failed repeatedly, and why.</summary>
    public ImmutableDictionary<ProjectionKey, ProjectionFailure> Errors { get; set; } = [];

    /// <summary>Each projection's first appended step that has not moved it, until its proposer takes it.</summary>
    public Dictionary<ProjectionKey, StuckStep> Stuck { get; } = [];

    public bool Knows(ProjectionKey key) => IsDeclared(key) || Stored.Positions.ContainsKey(key);

    public IReadOnlyList<RaftProjectionStatus> Status()
    {
        var stored = Stored;
        return
        [
            .. declared.Select(source => source.Key).Union(stored.Positions.Keys)
                .OrderBy(key => key.Name, StringComparer.Ordinal).ThenBy(key => key.Journal, StringComparer.Ordinal)
                .Select(key => StatusOf(key, stored)),
        ];
    }

    bool IsDeclared(ProjectionKey key) => declared.Any(source => source.Key == key);

    RaftProjectionStatus StatusOf(ProjectionKey key, ProjectionView stored)
    {
        var (position, failure) = (stored.Positions.GetValueOrDefault(key), Errors.GetValueOrDefault(key));
        var age = (time.GetUtcNow().UtcTicks - position?.EventTicks) / TimeSpan.TicksPerMillisecond;
        return new RaftProjectionStatus(key.Name, key.Journal)
        {
            Offset = position?.Offset ?? 0,
            EventAgeMs = position?.EventTicks > 0 ? Math.Max(1, age!.Value) : 0,
            IsDeclared = IsDeclared(key),
            IsRestored = stored.IsHeld,
            IsNewJournal = position is null && stored.HasStarted(key.Name),
            Error = failure?.Why ?? "",
            FailedAt = failure?.Offset ?? 0,
        };
    }
}

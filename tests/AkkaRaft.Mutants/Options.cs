namespace AkkaRaft.Mutants;

internal sealed record Options
{
    /// <summary>Prefixes of names; empty for all.</summary>
    public required IReadOnlyList<string> Only { get; init; }

    public required IReadOnlyList<Stage> Stages { get; init; }

    public required int Jobs { get; init; }

    /// <summary>For one mutant, from the moment it is applied; null for no limit.</summary>
    public required TimeSpan? Budget { get; init; }

    /// <summary>Also tries what is known.</summary>
    public required bool Again { get; init; }

    /// <summary>Ends at the first stage that catches a mutant, and begins with the one that caught it last.</summary>
    public required bool FirstCatch { get; init; }

    /// <summary>Uses the working tree's built tests, and believes that they pass.</summary>
    public required bool Built { get; init; }
}

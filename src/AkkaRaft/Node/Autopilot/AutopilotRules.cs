namespace AkkaRaft.Node;

/// <summary>Limits on automatic membership changes. By default only requests to join are handled.</summary>
internal sealed record AutopilotRules
{
    public int MinVoters { get; init; } = 1;

    public int MaxVoters { get; init; } = Configuration.MaxMembers;

    public long MaxLag { get; init; }

    public TimeSpan StableAfter { get; init; }

    public bool RemoveDead { get; init; }

    public TimeSpan RemoveDeadAfter { get; init; }

    public TimeSpan ReplaceAfter { get; init; }

    public TimeSpan RetryAfter { get; init; }
}

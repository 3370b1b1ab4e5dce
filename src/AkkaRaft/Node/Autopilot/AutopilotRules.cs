namespace AkkaRaft.Node;

/// <summary>The limits of <see cref="AutopilotPolicy"/>. By default it only handles requests to join.</summary>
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

namespace AkkaRaft;

/// <summary>How a node's wall clock compares with those of the other voters.</summary>
/// <param name="Skew">How far the clock is ahead of the majority's; negative if behind, and null if unknown.</param>
internal sealed record RaftClockStatus(TimeSpan? Skew)
{
    /// <summary>Nothing is known.</summary>
    public static RaftClockStatus Unknown { get; } = new(Skew: null);

    /// <summary>Whether the skew exceeds five seconds. Such a node reports it, and hands over if it leads.</summary>
    public bool IsSkewed => Skew?.Duration() > LogTime.MaxSkew;
}

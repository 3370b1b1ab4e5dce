namespace AkkaRaft.Node;

/// <summary>When a client needs the answer to a request.</summary>
/// <param name="ArrivedAt">On the node's monotonic clock.</param>
/// <param name="Within">The request's <see cref="ClientRequest.AnswerWithin"/>; zero for no deadline.</param>
internal readonly record struct Deadline(TimeSpan ArrivedAt, TimeSpan Within)
{
    public bool IsSet => Within > TimeSpan.Zero;

    /// <summary>After this time the request's handler never begins.</summary>
    public TimeSpan ExpiresAt => IsSet ? ArrivedAt + Within : TimeSpan.MaxValue;

    /// <summary>
    /// How long the request may wait in any case. Otherwise an idle node would refuse a type of request that was once
    /// too slow, and never learn that it is quick again.
    /// </summary>
    public TimeSpan GrantedWait => new(Within.Ticks / 10);

    /// <summary>How long a request that takes this time can wait for its turn.</summary>
    public TimeSpan LongestWait(TimeSpan takes) => new(Math.Max(Within.Ticks - takes.Ticks, GrantedWait.Ticks));
}

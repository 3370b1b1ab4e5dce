namespace AkkaRaft.Persistence.Machine;

/// <summary>Asks from where the feed has only future changes.</summary>
internal sealed record GetFeedStart : IRaftQuery<FeedStart>;

internal sealed record FeedStart(ChangePosition Position);

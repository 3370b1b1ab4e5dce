namespace AkkaRaft.Persistence.Machine;

/// <summary>Asks for the change feed's current position, from which live queries follow new writes.</summary>
internal sealed record GetFeedStart : IRaftQuery<FeedStart>;

internal sealed record FeedStart(ChangePosition Position);

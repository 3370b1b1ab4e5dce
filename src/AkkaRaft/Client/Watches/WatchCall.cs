using Akka.Actor;
using Akka.Event;

namespace AkkaRaft.Client;

/// <summary>One run of a watched query, which lasts until its answer may be outdated.</summary>
internal sealed class WatchCall
{
    /// <summary>
    /// Where its read set is kept; null if nowhere. Only the client's actor sets it, the first time before the answer.
    /// </summary>
    public (NodeId Node, long RequestId)? KeptAs { get; set; }

    /// <summary>Is completed when the query should be asked again.</summary>
    public TaskCompletionSource Due { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Outdate()
    {
        KeptAs = null;
        Due.TrySetResult();
    }
}

/// <summary>Watch to the client's actor: the node may forget this call's read set.</summary>
internal sealed record ReleaseWatch(WatchCall Call) : INoSerializationVerificationNeeded, IDeadLetterSuppression;

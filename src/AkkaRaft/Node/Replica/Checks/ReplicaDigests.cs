using Akka.Actor;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// A member's part in a check, which compares the replicas' states at one log entry (<c>StateChecks</c> is the leader's
/// part). It keeps the state captured at that entry, and sends its hashes to the leader.
/// </summary>
internal sealed class ReplicaDigests(NodeContext context, ActiveNode node)
{
    public const string NotComparable = "has another version of the state's types, and is not comparable";

    CapturedState? _captured;
    (DigestRange Range, IActorRef Leader)? _asked;
    DigestRange? _making;
    DigestReply? _made;

    /// <summary>The time that this node has spent on the latest check.</summary>
    public TimeSpan Took { get; private set; }

    /// <summary>Whether a check has covered this replica's state since the node started.</summary>
    public bool WasChecked { get; private set; }

    public void OnApplied(EntriesApplied applied)
    {
        if (applied.Output?.Captured is { } captured) (_captured, Took) = (captured, captured.Took);
        // Release the captured state early: it keeps replaced rows in memory.
        if (_captured is { Check: var check }
            && (applied.Check.CheckedAt >= check.Index || node.State.Term > check.Term))
            _captured = null;
        Answer();
    }

    public void OnRequest(DigestRange range, IActorRef leader)
    {
        _asked = (range, leader);
        Answer();
    }

    public void OnMade(DigestMade made)
    {
        (_made, Took) = (made.Digest, Took + made.Took);
        Answer();
    }

    void Answer()
    {
        if (_asked is not var (range, leader) || node.State.Applied < range.Check.Index) return;
        if (ReplyTo(range) is { } reply)
        {
            _asked = null;
            if (_captured?.Check == range.Check) WasChecked = true;
            context.Bundler.TellNow(leader, reply, context.Self);
        }
        else if (_making != range)
        {
            _making = range;
            var make = new MakeDigest(new DigestReply(context.Id, range), _captured!.Value.State!.Value);
            context.Children.OpenDigester().Tell(make, context.Self);
        }
    }

    /// <returns>Null if the captured state has yet to be hashed.</returns>
    DigestReply? ReplyTo(DigestRange range)
    {
        if (_made?.Range == range) return _made;
        var empty = new DigestReply(context.Id, range);
        if (_captured is not { } captured || captured.Check != range.Check)
            return empty with { WhyNone = "passed the check's entry by a snapshot" };
        return captured.State is null ? empty with { WhyNone = QuotedError.Short(captured.WhyNone!) } : null;
    }
}

namespace AkkaRaft.Consensus;

/// <summary>
/// Bounds the staleness of local reads: when this node, by its own clock, last got a message from a leader whose commit
/// index it has applied. The message is older, and that leader may have lost its majority without knowing.
/// </summary>
internal sealed class StateAge
{
    // The oldest is kept too: a state machine that is always a little behind would never reach the newest.
    (TimeSpan At, EntryId Commit)? _newest;
    (TimeSpan At, EntryId Commit)? _oldest;

    /// <summary>When that message arrived; null if there was none since the start.</summary>
    public TimeSpan? At { get; private set; }

    /// <summary>Records a leader's message: its commit index, paired with the leader's own term.</summary>
    public void Heard(TimeSpan at, EntryId commit)
    {
        _oldest ??= (at, commit);
        _newest = (at, commit);
    }

    public void Advance(LogIndex applied, RaftLog log)
    {
        if (_oldest is { } oldest && applied >= oldest.Commit.Index)
        {
            Take(oldest, log);
            _oldest = null;
        }

        if (_newest is { } newest && applied >= newest.Commit.Index)
        {
            Take(newest, log);
            _newest = null;
        }
    }

    void Take((TimeSpan At, EntryId Commit) heard, RaftLog log)
    {
        // Before a commit in its own term, a leader may know less than its predecessor acknowledged (B75).
        if (!log.TryGetId(heard.Commit.Index, out var id) || id != heard.Commit) return;
        if (At is null || heard.At > At) At = heard.At;
    }
}

using AkkaRaft.Journals;
using AkkaRaft.Protocol;

namespace AkkaRaft.Node;

/// <summary>Detects rows that this node had confirmed to peers and its journals have lost.</summary>
internal sealed partial class RaftNode
{
    readonly PeerMemory _memory = new();

    RecoveredState? _begunWith;

    /// <summary>
    /// Journals may hold less than this node had confirmed to a peer: a database failed over to a standby without the
    /// newest rows, or an old copy of a folder was put back. Then the node could vote twice, or count for entries that
    /// it lacks. In a later term than the peer's nothing can be said: the log may have been cut. What a floor covers is
    /// being repaired.
    /// </summary>
    string? WhatIsMissing(Greeting greeting)
    {
        if (greeting.Confirmed is not { } confirmed || confirmed.Incarnation != _incarnation
            || _begunWith is not { } begun) return null;
        var last = begun.Entries is [.., var entry] ? entry.Index : begun.Base.Index;
        var what = confirmed.Term > begun.Term ? $"term {confirmed.Term}; term {begun.Term} is what it started with"
            : confirmed.Term < begun.Term ? null
            : confirmed.IsVote && begun.VotedFor != greeting.Header.From ? $"its vote of term {confirmed.Term}"
            : confirmed.Stored > LogIndex.Max(last, begun.Floor?.Last.Index ?? last)
                ? $"entry {confirmed.Stored}; its log ended at entry {last} when it started"
            : null;
        if (what is null) return null;
        _options.Claim.Lose(new LostRows(confirmed.Term, LogIndex.Max(confirmed.Stored, last)));
        return $"node {greeting.Header.From} had heard it confirm {what}";
    }
}

namespace AkkaRaft.Node;

/// <summary>
/// Remembers what each peer has acknowledged, and reports it to a peer that restarts: a node cannot know by itself that
/// its disk or database has lost rows.
/// </summary>
internal sealed class PeerMemory
{
    /// <summary>Far more than a group has members.</summary>
    const int MaxNodes = 256;

    /// <summary>Incarnations (starts) kept per peer: more than can have messages in flight at once.</summary>
    const int MaxStarts = 16;

    readonly Dictionary<NodeId, Known> _nodes = [];

    public void Hear(PeerHeader header, RaftMessage message)
    {
        // The term of a pre-vote is not stored.
        if (message is VoteRequest { Kind: ElectionKind.PreVote } or VoteReply { Kind: ElectionKind.PreVote }) return;
        var known = Of(header);
        var heard = known.Heard;
        if (message.Term > heard.Term) heard = new Confirmed(message.Term);
        else if (message.Term < heard.Term) return;
        if (message is VoteReply { Kind: ElectionKind.Vote, Granted: true }) heard = heard with { IsVote = true };
        else if (message is AppendEntriesReply { Outcome: AppendOutcome.Accepted } accepted
            && accepted.Match > heard.Stored) heard = heard with { Stored = accepted.Match };
        known.Heard = heard;
    }

    /// <summary>What the node had acknowledged before its current incarnation.</summary>
    public Confirmed? BeforeStartOf(PeerHeader header) =>
        Of(header).Starts.Find(start => start.Incarnation == header.Incarnation) is { Term.Value: > 0 } before
        ? before
        : null;

    Known Of(PeerHeader header)
    {
        if (!_nodes.TryGetValue(header.From, out var known) || known.Storage != header.FromStorage)
        {
            if (_nodes.Count >= MaxNodes) _nodes.Clear();
            _nodes[header.From] = known = new Known { Storage = header.FromStorage };
        }

        // A late message may come from an earlier incarnation, which keeps its own record.
        if (known.Starts.Exists(start => start.Incarnation == header.Incarnation)) return known;
        if (known.Starts.Count >= MaxStarts) known.Starts.RemoveAt(0);
        known.Starts.Add(known.Heard with { Incarnation = header.Incarnation });
        return known;
    }

    sealed class Known
    {
        public required StorageId Storage { get; init; }

        public Confirmed Heard { get; set; } = new(Term.Zero);

        /// <summary>What was acknowledged before each incarnation, oldest first.</summary>
        public List<Confirmed> Starts { get; } = [];
    }
}

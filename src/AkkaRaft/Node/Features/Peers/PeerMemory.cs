namespace AkkaRaft.Node;

/// <summary>
/// What peers have confirmed to this node, for them to hear when they restart: they cannot know that their own disk or
/// database has lost rows.
/// </summary>
internal sealed class PeerMemory
{
    /// <summary>Far more than a group has members.</summary>
    const int MaxNodes = 256;

    /// <summary>More than may have messages under way at once.</summary>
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

    /// <summary>What the node had confirmed before its current start.</summary>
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

        // A late message may come from an earlier start, which has its own past.
        if (known.Starts.Exists(start => start.Incarnation == header.Incarnation)) return known;
        if (known.Starts.Count >= MaxStarts) known.Starts.RemoveAt(0);
        known.Starts.Add(known.Heard with { Incarnation = header.Incarnation });
        return known;
    }

    sealed class Known
    {
        public required StorageId Storage { get; init; }

        public Confirmed Heard { get; set; } = new(Term.Zero);

        /// <summary>What was confirmed before each start, oldest first.</summary>
        public List<Confirmed> Starts { get; } = [];
    }
}

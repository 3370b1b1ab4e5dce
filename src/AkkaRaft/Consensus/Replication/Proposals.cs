using System.Runtime.InteropServices;

namespace AkkaRaft.Consensus;

/// <summary>Appends proposals at the leader (Raft 5.3), up to the limits on pending entries and bytes.</summary>
internal static class Proposals
{
    public static void OnPropose(NodeState node, Propose propose, Effects effects)
    {
        if (node.Leadership is not { } leader)
        {
            foreach (var proposal in propose.Proposals)
                effects.Add(new ProposalRefused(proposal.ProposalId, RequestRefusal.NotLeader));
            return;
        }

        if (leader.Transfer is not null)
        {
            // The log must not grow while the target catches up with it (thesis 3.10; B81).
            foreach (var proposal in propose.Proposals)
                effects.Add(new ProposalRefused(proposal.ProposalId, RequestRefusal.Transferring));
            return;
        }

        var entries = new List<LogEntry>(propose.Proposals.Count);
        var (time, moment) = (Timestamp(node), GroupClock.Next(node));
        var next = node.Log.Last.Index.Next;
        // Entries count until they are applied and durable here: so a slow state machine or local disk also causes
        // backpressure, and memory stays bounded.
        var waiting = next.Previous - LogIndex.Max(leader.Released, leader.FirstIndex);
        var bytes = leader.UnsettledBytes;
        foreach (var proposal in propose.Proposals)
        {
            var entry = EntryOf(node, proposal, new EntryId(next, node.Term), time, moment);
            // No limit applies to the library's own entries (Agreement, Note), nor to the entry that completes a large
            // command sent in pieces: they are few, and commands that were already admitted rely on them.
            var isBounded = proposal is { Agreement: null, Note: null }
                && PayloadReference.In(proposal.Command) is null;
            if (isBounded && (waiting >= node.Options.MaxPendingProposals
                || bytes + entry.Size > node.Options.MaxPendingProposalBytes))
            {
                effects.Add(new ProposalRefused(proposal.ProposalId, RequestRefusal.Overloaded));
                continue;
            }

            entries.Add(entry);
            effects.Add(new ProposalAppended(proposal.ProposalId, entry.Id));
            next = next.Next;
            waiting++;
            bytes += entry.Size;
        }

        Append(node, CollectionsMarshal.AsSpan(entries), effects);
    }

    public static void OnPrepare(NodeState node) => node.Leadership?.Evaluating =
        new BatchBasis(new EntryId(node.Log.Last.Index.Next, node.Term), Timestamp(node), GroupClock.Next(node));

    /// <summary>Appends transactions, which are valid only right after the entries that their handlers saw.</summary>
    /// <remarks>
    /// A leader never changes its own log, so with the same term and next index it has the log of the evaluation. By
    /// log matching (Raft 5.3), every log that ever holds one of these entries has that prefix too. Each transaction
    /// depends only on earlier entries, so a part of the batch that a later leader keeps is valid by itself.
    /// </remarks>
    public static void OnBatch(NodeState node, AppendBatch batch, Effects effects)
    {
        node.Leadership?.Evaluating = null;
        var basis = batch.Basis;
        if (node.Leadership is not { Transfer: null } || basis.First.Term != node.Term
            || basis.First.Index != node.Log.Last.Index.Next) return;

        var entries = new LogEntry[batch.Proposals.Count];
        for (var i = 0; i < entries.Length; i++)
            entries[i] = EntryOf(node, batch.Proposals[i], basis.IdAt(i), basis.Time, basis.Moment);
        effects.Add(new BatchAppended(batch));
        Append(node, entries, effects);
    }

    // A run that fits into one message is seldom cut.
    static void Append(NodeState node, ReadOnlySpan<LogEntry> entries, Effects effects)
    {
        if (entries.Length > 0)
            LeaderReplication.Append(node, EntryRun.Join(entries, node.Options.MaxAppendBytes), effects);
    }

    static LogEntry EntryOf(NodeState node, Proposal proposal, EntryId id, DateTimeOffset time, LogMoment moment) =>
        proposal.Session is OpenSession open
            ? new OpenSessionEntry(id, time, open.Limits) { Moment = moment, Name = RandomSessionId(node) }
            : EntryOf(proposal, id, time, moment);

    /// <summary>The entry of any proposal except one that opens a session.</summary>
    public static LogEntry EntryOf(Proposal proposal, EntryId id, DateTimeOffset time,
        LogMoment moment) => proposal.Session switch
    {
        KeepSession keep =>
            new KeepSessionEntry(id, time, keep.Session, keep.LowestUnanswered, keep.Closes) { Moment = moment },
        _ when proposal.Agreement is { } gained => new AgreementEntry(id, time, gained) { Moment = moment },
        _ when proposal.Note is { } note => new NoteEntry(id, time, note) { Moment = moment },
        _ => new CommandEntry(id, time, proposal.Command!)
            { Moment = moment, Stamp = proposal.Stamp, IsOrdered = proposal.IsOrdered },
    };

    /// <summary>
    /// The lowest random session id. Ids have 56 bits, like a log index, with the top bit set, so they never collide
    /// with the log indexes that the oldest log format uses as session ids.
    /// </summary>
    static readonly LogIndex LowestRandomSessionId = new(1L << 55);

    static LogIndex RandomSessionId(NodeState node) =>
        new(LowestRandomSessionId.Value | (long)(node.Random.Next() >> 9));

    /// <summary>The <see cref="LogTime"/> in whole milliseconds; it never decreases along the log (B84).</summary>
    public static DateTimeOffset Timestamp(NodeState node)
    {
        var now = DateTimeOffset.FromUnixTimeMilliseconds(LogTime.Now(node).ToUnixTimeMilliseconds());
        if (node.Log.Last.Index == node.Log.Base.Index) return now;
        var last = node.Log[node.Log.Last.Index].Time;
        return last > now ? last : now;
    }
}

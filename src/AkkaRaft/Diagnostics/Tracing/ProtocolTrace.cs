using AkkaRaft.StateMachine;

namespace AkkaRaft.Diagnostics;

/// <summary>
/// Records a node's Raft events, such as votes, log writes and commits (docs/internals/trace.md). It writes them before
/// the step's messages are sent, so that no peer knows more than the trace.
/// </summary>
internal sealed class ProtocolTrace(ITraceSink sink) : INodeObserver
{
    NodeId _self;
    Term _term;
    EntryId _last;
    EntryId _snapshot;
    long _voidBefore;
    LogIndex _commit;

    public void Joined(RaftCore core)
    {
        var (vote, log) = (core.State.TermAndVote, core.State.Log);
        _self = core.State.Self;
        _term = vote.DurableTerm;
        _last = log.Last;
        // The commit index is volatile, and restarts at the snapshot.
        _commit = core.State.CommitIndex;
        _snapshot = core.State.Snapshot?.Last ?? EntryId.Zero;
        _voidBefore = 0;
        Tell(new Started(_term, vote.VotedFor, _snapshot, log.Last, RunsOf(log, _snapshot.Index)));
    }

    public void Stored(AppendToLog stored)
    {
        // The log was replaced, or the snapshot covers these entries.
        if (stored.WriteId < _voidBefore || stored.Entries[^1].Index <= _snapshot.Index) return;
        _last = stored.Entries[^1].Id;
        var known = (int)Math.Max(0, _snapshot.Index - stored.Previous.Index);
        if (known == 0) Tell(new EntriesStored(stored.LeaderTerm, stored.Previous, stored.Entries));
        else Tell(new EntriesStored(stored.LeaderTerm, _snapshot, [.. stored.Entries.Skip(known)]));
    }

    public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects)
    {
        if (input is TermPersisted written && written.Term > _term) OnTermRose(written);
        if (input is SnapshotReceived { Snapshot: var received } && core.State.Snapshot == received
            && received.Last.Index > _snapshot.Index) OnInstalled(received, effects);
        foreach (var effect in effects)
        {
            switch (effect)
            {
                case Send { To: var candidate, Message: VoteReply { Kind: ElectionKind.Vote, Granted: true } grant }:
                    Tell(new VoteGranted(grant.Term, candidate));
                    break;
                case RoleChange { To: RaftRole.Leader, Term: var term }:
                    Tell(new BeganToLead(term));
                    break;
            }
        }

        if (core.State.CommitIndex <= _commit) return;
        _commit = core.State.CommitIndex;
        // This term is durable: no commit happens while a newer one is being written.
        Tell(new CommitRose(core.State.Term, _commit));
    }

    void OnInstalled(StoredSnapshot installed, IReadOnlyList<Effect> effects)
    {
        _snapshot = installed.Last;
        // The event also says that the snapshot's entries are committed.
        _commit = LogIndex.Max(_commit, _snapshot.Index);
        if (effects.OfType<RestartLog>().FirstOrDefault() is { } restart)
            (_voidBefore, _last) = (restart.WriteId, _snapshot);
        else if (_last.Index < _snapshot.Index) _last = _snapshot;
        Tell(new SnapshotInstalled(_snapshot));
    }

    void OnTermRose(TermPersisted written)
    {
        _term = written.Term;
        // _last, from the journal: this step may already have truncated the log in memory.
        if (written.VotedFor == _self) Tell(new CampaignStarted(_term, _last));
        else Tell(new TermRose(_term));
    }

    void Tell(TraceEvent @event) => sink.Write(_self, @event);

    static List<EntryId> RunsOf(RaftLog log, LogIndex after)
    {
        var runs = new List<EntryId>();
        for (var index = after.Next; index <= log.Last.Index; index = index.Next)
        {
            if (runs.Count == 0 || runs[^1].Term != log[index].Term) runs.Add(log[index].Id);
        }

        return runs;
    }
}

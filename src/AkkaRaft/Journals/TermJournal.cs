using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// Stores a node's identity, term and vote (Raft figure 2). Each change is one event, so no crash can separate a term
/// from its vote (B05). From format version 5 on, each change is also written to the <c>VoteFile</c>, and is
/// acknowledged when both have it, so either copy alone has every promise that the node ever made.
/// </summary>
internal sealed class TermJournal(ClusterId cluster, GroupId group, NodeId node, JournalOptions options)
    : NodeJournal(JournalKind.Term, PersistenceIds.Of(JournalKind.Term, cluster, group, node), options)
{
    /// <summary>After this many changes, the state is rewritten and earlier events are deleted.</summary>
    internal const int MaxChanges = 16;

    readonly VoteFile? _file = options.Vote;
    readonly TermReplay _replay = new();

    // The identity and state as they will be after all requested writes.
    NodeIdentity? _identity;
    TermChanged _state = new(Term.Zero, null);

    // The revision of the last event, and the state that this run last wrote to the vote file. A state that it has
    // only read from the file does not count: it may never have been synced.
    long _journalRevision;
    TermChanged? _copied;
    bool _hasFile;

    NodeIdentity? _identityToStore;
    PersistTerm? _newestTerm;
    bool _lossToStore;
    bool _attemptsToStore;
    bool _stateToStore;
    bool _mustRewrite;

    // The number of states written since the identity was last written.
    int _changes;

    // The sequence number of the rewritten identity. Earlier events are deleted once a state follows it.
    long? _rewrittenAt;
    bool _deleting;

    public static Props Props(ClusterId cluster, GroupId group, NodeId node, JournalOptions options) =>
        Akka.Actor.Props.Create(typeof(TermJournal), cluster, group, node, options);

    protected override void Replay(JournalEvent stored)
    {
        if (Contradiction(stored) is { } reason) throw Unreadable(reason);
        _replay.Add(stored);
    }

    protected override void Miss(MissingEvents missing) => _replay.Add(missing);

    protected override object Recovered()
    {
        (_identity, _state) = (_replay.Identity, _replay.State);
        (_changes, _journalRevision) = (_replay.Changes, _state.Revision);
        var (copy, fault) = ReadCopy();
        if (_replay.FirstGap is { } gap)
        {
            // The node may have voted, and no longer knows for whom. It must never use this storage id again.
            if (copy is null && (_replay.EndsWithGap || _identity is null))
                throw (Exception?)gap.Cause ?? fault?.Cause as ReadErrorException
                    ?? (Exception)new JournalRefusedException($"term and vote are lost: {gap.What}",
                        Remedies.OfLostEnd);
            fault = NodeFault.Of(JournalKind.Term, gap);
        }

        if (copy is not null && (!IsOurs(copy.Identity) || !Matches(_identity, copy.Identity)))
            throw Unreadable($"{_file!.Path} is of another storage than the journal");
        var isSame = copy is null ? _state.Basis is null : _identity is not null && copy.State == Changed;
        var found = _replay.End(copy, _file?.Path);
        (_identity, _state, _hasFile) = (found.Identity, _replay.Newest(copy), copy is not null);
        return found with { HasOneCopy = !isSame || _replay.FirstGap is not null, Fault = found.Fault ?? fault };
    }

    protected override ulong LastStart => _replay.Start;

    protected override void WriteStartId(Action then) => Write(Changed, null, () =>
    {
        DeleteWhatIsBefore();
        then();
    });

    protected override bool Request(object message)
    {
        switch (message)
        {
            case StoreIdentity store:
                Store(store.Identity);
                return true;
            case PersistTerm change:
                Change(change);
                return true;
            case StoreLoss { Lost: var lost }:
                _lossToStore = true;
                Revise(_state with { Lost = lost });
                return true;
            case StoreAttempts { Attempts: var attempts }:
                (_state, _attemptsToStore) = (_state with { Attempts = attempts }, true);
                return true;
            case StoreBasis { Basis: var basis }:
                if (_file is null || _state.Basis == basis) return true;
                _stateToStore = true;
                Revise(_state with { Basis = basis });
                return true;
            case PersistFloor { Floor: var floor }:
                _stateToStore = true;
                Revise(_state with { Floor = floor });
                return true;
            case RewriteTerm rewrite:
                _mustRewrite = true;
                Revise(_state with { Floor = rewrite.Floor, Basis = rewrite.Basis ?? _state.Basis });
                return true;
            case DeleteMessagesSuccess or DeleteMessagesFailure:
                // The next deletion includes what this one left.
                _deleting = false;
                return true;
            default:
                return false;
        }
    }

    // Terms only increase and votes are final, so the newest change covers the earlier ones.
    protected override void WriteNext()
    {
        if (_deleting) return;
        // A vote is written to both copies in parallel. A VoteFloor (the last entry that the node may have acknowledged
        // before it lost data) is written to the file first, because any new event in the WAL hides that its end was
        // lost.
        if ((_mustRewrite || _newestTerm is null) && NextCopy() is { } copy)
        {
            Write(copy);
        }
        else if (_identityToStore is { } identity)
        {
            _identityToStore = null;
            Write(new IdentityRecorded(identity) { Start = ThisStart }, new IdentityStored(identity));
        }
        else if (_lossToStore)
        {
            _lossToStore = false;
            WriteState(new LossStored(_state.Lost));
        }
        else if (_attemptsToStore)
        {
            _attemptsToStore = false;
            WriteState(new AttemptsStored(_state.Attempts!.Count));
        }
        else if (_newestTerm is { } change)
        {
            _newestTerm = null;
            WriteState(new TermPersisted(change.Term, change.VotedFor));
        }
        else if (_rewrittenAt is not null || _stateToStore)
        {
            var isRewritten = _mustRewrite && _rewrittenAt is not null;
            _mustRewrite &= !isRewritten;
            WriteState(isRewritten ? Rewritten.Instance : null);
        }
        else if (_changes >= MaxChanges || _mustRewrite)
        {
            // The second copy is stored before the first one is deleted.
            Write(new IdentityRecorded(_identity!) { Start = ThisStart }, null, () => _rewrittenAt = LastSequenceNr);
        }
    }

    protected override void DropQueue()
    {
        _identityToStore = null;
        _newestTerm = null;
        _lossToStore = _attemptsToStore = _stateToStore = _mustRewrite = false;
    }

    // The state to store. A node with a RepairBasis (the facts that it needs to repair itself) has committed entries,
    // and needs no bootstrap attempts.
    TermChanged Changed => _state with { Start = ThisStart, Attempts = _state.Basis is null ? _state.Attempts : null };

    string? Contradiction(JournalEvent stored) => stored switch
    {
        IdentityRecorded { Identity: var identity } =>
            !Matches(_replay.Identity, identity) ? "two identities of the node are stored"
            : IsOurs(identity) ? null
            : $"it is the journal of node \"{identity.Node}\" of {identity.Cluster}/{identity.Group}",
        TermChanged { Term: var term } when _replay is { Identity: null, FirstGap: null } =>
            $"term {term} is stored before the node's identity",
        // A rewrite from the vote file may follow an event that was unreadable at the time. The file has everything
        // that was acknowledged, so no peer ever learned of a higher term in that event.
        TermChanged { Basis: not null } when _replay.Changes == 0 => null,
        TermChanged { Term: var term, VotedFor: var vote } => MayBecome(_replay.State, term, vote) ? null
            : $"term {term} with vote \"{vote}\" follows term {_replay.State.Term} with vote "
                + $"\"{_replay.State.VotedFor}\"",
        _ => $"a term journal contains a {stored.GetType().Name}",
    };

    // However often a write fails, the vote file gets at most one revision ahead of the journal.
    void Revise(TermChanged state) => _state =
        state.Basis is null ? state : state with { Revision = Math.Max(state.Revision, _journalRevision + 1) };

    void WriteState(object? acknowledgement)
    {
        (_journalRevision, _stateToStore) = (_state.Revision, false);
        Write(Changed, acknowledgement, DeleteWhatIsBefore, NextCopy());
    }

    /// <summary>The next write to the vote file; null if that is up to date or not in use.</summary>
    OtherWrite? NextCopy()
    {
        if (_state.Basis is null || _copied == Changed) return null;
        var (state, isIntact) = (Changed, _hasFile && !_mustRewrite);
        (_copied, _hasFile) = (state, true);
        return new OtherWrite(_file!.Path, done => _file.Store(_identity!, state, isIntact, done));
    }

    (VoteCopy? Copy, NodeFault? Fault) ReadCopy()
    {
        if (_file is null && _state.Basis is not null)
            throw new JournalRefusedException("it was moved out of its data folder, which has its second copy",
                Remedies.OfLostEnd);
        try
        {
            var copy = _file?.Read();
            return (copy, copy is null && _state.Basis is not null
                ? new NodeFault(JournalKind.Term, FaultType.Corrupt, $"{_file!.Path} is gone")
                : null);
        }
        // Without a RepairBasis, nothing replaces an unreadable file. Once readable, it would undo later votes.
        catch (Exception unreadable) when (unreadable is InvalidDataException
            || (unreadable is ReadErrorException && _state.Basis is not null))
        {
            var what = unreadable is ReadErrorException ? "cannot be read" : "is corrupt";
            return (null, NodeFault.Of(JournalKind.Term, $"{_file!.Path} {what}", unreadable));
        }
    }

    void Store(NodeIdentity identity)
    {
        if (_identity is not null)
            Invariant.Broken($"node \"{node}\" has its identity already and cannot get another one");
        if (!IsOurs(identity))
            Invariant.Broken($"the journal of node \"{node}\" of {cluster}/{group} cannot become that of {identity}");
        _identity = identity;
        _identityToStore = identity;
    }

    void DeleteWhatIsBefore()
    {
        _changes++;
        if (_rewrittenAt is not { } identity) return;
        _rewrittenAt = null;
        _changes = 1;
        _deleting = true;
        DeleteMessages(identity - 1);
    }

    void Change(PersistTerm change)
    {
        if (_identity is null) Invariant.Broken("a node stores its identity before any term");
        if (!MayBecome(_state, change.Term, change.VotedFor))
            Invariant.Broken($"term {_state.Term} with vote \"{_state.VotedFor}\" cannot become term {change.Term} "
                + $"with vote \"{change.VotedFor}\"");
        _newestTerm = change;
        Revise(_state with { Term = change.Term, VotedFor = change.VotedFor });
    }

    // A term never decreases, and a vote is final for its term (Raft 5.2).
    static bool MayBecome(TermChanged now, Term term, NodeId? vote) =>
        term > now.Term || (term == now.Term && (now.VotedFor is null || vote == now.VotedFor));

    static bool Matches(NodeIdentity? known, NodeIdentity other) => known is null
        || (known.Storage == other.Storage && known.Cluster == other.Cluster && known.Group == other.Group
            && known.Node == other.Node && known.FirstConfiguration.Equals(other.FirstConfiguration));

    bool IsOurs(NodeIdentity identity) =>
        identity.Cluster == cluster && identity.Group == group && identity.Node == node;
}

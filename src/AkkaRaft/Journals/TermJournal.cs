using Akka.Actor;
using Akka.Persistence;
using AkkaRaft.Storage;

namespace AkkaRaft.Journals;

/// <summary>
/// Keeps identity, term and vote (Raft figure 2). Each change is one event, so no crash comes between the old vote and
/// the new one (B05). From format 5 on, each change also goes to the <see cref="VoteFile"/>, and is acknowledged when
/// both have it: so either copy alone has all that the node ever said.
/// </summary>
internal sealed class TermJournal : NodeJournal
{
    /// <summary>Changes until the state is written anew and earlier events are deleted.</summary>
    internal const int MaxChanges = 16;

    readonly ClusterId _cluster;
    readonly GroupId _group;
    readonly NodeId _node;
    readonly VoteFile? _file;

    // After all requested writes.
    NodeIdentity? _identity;
    Term _term;
    NodeId? _vote;

    RepairBasis? _basis;
    VoteFloor? _floor;
    long _revision;
    IReadOnlyList<Configuration>? _attempts;

    // Of the last event, and what this run has written to the file: what it only read may never have been synced.
    long _journalRevision;
    TermChanged? _copied;
    bool _hasFile;

    // During the replay: the first gap, and whether no state has followed the last one.
    MissingEvents? _missing;
    bool _isEndMissing;

    ulong _lastStart;
    LostRows? _lost;

    NodeIdentity? _identityToStore;
    PersistTerm? _newestTerm;
    bool _lossToStore;
    bool _attemptsToStore;
    bool _stateToStore;
    bool _mustRewrite;

    // Since the last write of the identity.
    int _changes;

    // Earlier events may go once the term is stored after this one.
    long? _rewrittenAt;
    bool _deleting;

    public TermJournal(ClusterId cluster, GroupId group, NodeId node, JournalOptions options)
        : base(JournalKind.Term, PersistenceIdOf(JournalKind.Term, cluster, group, node), options)
    {
        _cluster = cluster;
        _group = group;
        _node = node;
        _file = options.Vote;
    }

    public static Props Props(ClusterId cluster, GroupId group, NodeId node, JournalOptions options) =>
        Akka.Actor.Props.Create(typeof(TermJournal), cluster, group, node, options);

    protected override void Replay(JournalEvent stored)
    {
        switch (stored)
        {
            case IdentityRecorded { Identity: var identity } recorded:
                if (_identity is { } before && !AreSame(before, identity))
                    throw Unreadable("two identities of the node are stored");
                if (!IsOurs(identity))
                    throw Unreadable($"it is the journal of node \"{identity.Node}\" of "
                        + $"{identity.Cluster}/{identity.Group}");
                _identity = identity;
                _lastStart = recorded.Start;
                _changes = 0;
                break;
            case TermChanged { Term: var term, VotedFor: var vote } changed:
                if (_identity is null && _missing is null)
                    throw Unreadable($"term {term} is stored before the node's identity");
                // A rewrite from the file may follow an event that was unreadable then. The file has all that was
                // acknowledged, so a higher term in that event was never told to anybody.
                var isRewrite = _changes == 0 && changed.Basis is not null;
                if (!isRewrite && !MayBecome(term, vote))
                    throw Unreadable($"term {term} with vote \"{vote}\" follows term {_term} with vote \"{_vote}\"");
                Take(changed);
                _lastStart = changed.Start;
                _journalRevision = changed.Revision;
                _isEndMissing = false;
                _changes++;
                break;
            default:
                throw Unreadable($"a term journal contains a {stored.GetType().Name}");
        }
    }

    protected override void Miss(MissingEvents missing) => (_missing, _isEndMissing) = (_missing ?? missing, true);

    protected override object Recovered()
    {
        var (copy, fault) = ReadCopy();
        if (_missing is { } missing)
        {
            // It may have voted, and does not know for whom: it must not take part under this storage id again.
            if (copy is null && (_isEndMissing || _identity is null))
                throw (Exception?)missing.Cause ?? fault?.Cause as ReadErrorException
                    ?? (Exception)new JournalRefusedException($"term and vote are lost: {missing.What}",
                        Remedies.OfLostEnd);
            fault = NodeFault.Of(JournalKind.Term, missing);
        }

        var isSame = copy is null ? _basis is null : _identity is not null && copy.State == Changed;
        // Each write waits for the one before, so the file is at most one change ahead of an intact journal.
        var isOutdated = _missing is null && copy?.State.Revision > _journalRevision + 1;
        if (copy is not null) Merge(copy);
        return new TermJournalRecovered(_identity, _term, _vote)
        {
            Lost = _lost, Basis = _basis, Floor = _floor, Attempts = _attempts,
            HasOneCopy = !isSame || _missing is not null,
            Fault = !isOutdated ? fault
                : new NodeFault(JournalKind.Log, FaultType.Corrupt, $"the WAL is older than {_file!.Path}"),
            IsLogOutdated = isOutdated,
        };
    }

    protected override ulong LastStart => _lastStart;

    protected override void WriteMark(Action then) => Write(Changed, null, () =>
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
                _lost = lost;
                _lossToStore = true;
                Revise();
                return true;
            case StoreAttempts { Attempts: var attempts }:
                (_attempts, _attemptsToStore) = (attempts, true);
                return true;
            case StoreBasis { Basis: var basis }:
                if (_file is null || _basis == basis) return true;
                (_basis, _stateToStore) = (basis, true);
                Revise();
                return true;
            case PersistFloor { Floor: var floor }:
                (_floor, _stateToStore) = (floor, true);
                Revise();
                return true;
            case RewriteTerm rewrite:
                (_floor, _basis, _mustRewrite) = (rewrite.Floor, rewrite.Basis ?? _basis, true);
                Revise();
                return true;
            case DeleteMessagesSuccess or DeleteMessagesFailure:
                // The next deletion includes what this one left.
                _deleting = false;
                return true;
            default:
                return false;
        }
    }

    // Terms only rise and a vote stands: the newest change covers earlier ones.
    protected override void WriteNext()
    {
        if (_deleting) return;
        // A vote goes to both at once. A floor goes to the file first: any new event hides that the log's end was lost.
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
            WriteState(new LossStored(_lost));
        }
        else if (_attemptsToStore)
        {
            _attemptsToStore = false;
            WriteState(new AttemptsStored(_attempts!.Count));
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

    // A node with a basis has committed entries, and will never be empty again.
    TermChanged Changed => new(_term, _vote)
    {
        Start = ThisStart, Lost = _lost, Basis = _basis, Floor = _floor, Revision = _revision,
        Attempts = _basis is null ? _attempts : null,
    };

    void Take(TermChanged state) => (_term, _vote, _lost, _basis, _floor, _revision, _attempts) =
        (state.Term, state.VotedFor, state.Lost, state.Basis, state.Floor, state.Revision, state.Attempts);

    // However often a write fails, the file gets no more than one revision ahead of the journal.
    void Revise()
    {
        if (_basis is not null) _revision = Math.Max(_revision, _journalRevision + 1);
    }

    void WriteState(object? acknowledgement)
    {
        (_journalRevision, _stateToStore) = (_revision, false);
        Write(Changed, acknowledgement, DeleteWhatIsBefore, NextCopy());
    }

    /// <summary>Null if the file has the state, or none is kept.</summary>
    OtherWrite? NextCopy()
    {
        if (_basis is null || _copied == Changed) return null;
        var (state, isIntact) = (Changed, _hasFile && !_mustRewrite);
        (_copied, _hasFile) = (state, true);
        return new OtherWrite(_file!.Path, done => _file.Store(_identity!, state, isIntact, done));
    }

    (VoteCopy? Copy, NodeFault? Fault) ReadCopy()
    {
        if (_file is null && _basis is not null)
            throw new JournalRefusedException("it was moved out of its data folder, which has its second copy",
                Remedies.OfLostEnd);
        try
        {
            var copy = _file?.Read();
            return (copy, copy is null && _basis is not null
                ? new NodeFault(JournalKind.Term, FaultType.Corrupt, $"{_file!.Path} is gone")
                : null);
        }
        // Without a basis nothing would replace the file. Once readable again, it would undo each later vote.
        catch (Exception unreadable) when (unreadable is InvalidDataException
            || (unreadable is ReadErrorException && _basis is not null))
        {
            var what = unreadable is ReadErrorException ? "cannot be read" : "is corrupt";
            return (null, NodeFault.Of(JournalKind.Term, $"{_file!.Path} {what}", unreadable));
        }
    }

    void Merge(VoteCopy copy)
    {
        if (!IsOurs(copy.Identity) || (_identity is { } known && !AreSame(known, copy.Identity)))
            throw Unreadable($"{_file!.Path} is of another storage than the journal");
        _identity = copy.Identity;
        _hasFile = true;
        // The file may be written several times before the journal takes that revision, so the journal wins a tie.
        if (copy.State.Revision > _revision) Take(copy.State);
    }

    void Store(NodeIdentity identity)
    {
        if (_identity is not null)
            Invariant.Broken($"node \"{_node}\" has its identity already and cannot get another one");
        if (!IsOurs(identity))
            Invariant.Broken($"the journal of node \"{_node}\" of {_cluster}/{_group} cannot become that of "
                + $"{identity}");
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
        if (!MayBecome(change.Term, change.VotedFor))
            Invariant.Broken($"term {_term} with vote \"{_vote}\" cannot become term {change.Term} with vote "
                + $"\"{change.VotedFor}\"");
        _term = change.Term;
        _vote = change.VotedFor;
        _newestTerm = change;
        Revise();
    }

    // A term never falls, and a vote stands for its term (Raft 5.2).
    bool MayBecome(Term term, NodeId? vote) => term > _term || (term == _term && (_vote is null || vote == _vote));

    static bool AreSame(NodeIdentity left, NodeIdentity right) =>
        left.Storage == right.Storage && left.Cluster == right.Cluster && left.Group == right.Group
        && left.Node == right.Node
        && left.FirstConfiguration.Equals(right.FirstConfiguration);

    bool IsOurs(NodeIdentity identity) =>
        identity.Cluster == _cluster && identity.Group == _group && identity.Node == _node;
}

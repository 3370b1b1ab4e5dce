namespace AkkaRaft.Consensus;

/// <summary>
/// The rules of Raft as one synchronous, deterministic machine: an input and the time go in, effects come out. It knows
/// no actor, clock or disk. Start at <see cref="Step"/>.
/// </summary>
internal sealed class RaftCore
{
    readonly NodeState _node;

    /// <summary>All random choices follow from the <paramref name="seed"/>.</summary>
    public RaftCore(NodeId self, CoreOptions options, RecoveredState recovered, ulong seed, Instant now) =>
        _node = new NodeState(self, options, recovered, seed, now);

    /// <summary>The node's state, for reading: only the core's rules change it.</summary>
    public NodeState State => _node;

    /// <summary>Handles one input, and adds what is to be done, in order. Monotonic time must never decrease.</summary>
    public void Step(Instant now, Input input, Effects effects)
    {
        _node.Now = now;
        if (input is not (Tick or HeartbeatsHeard)) Timeouts.OnInput(_node, effects);
        switch (input)
        {
            case RaftMessage message:
                Receive(message, _node.Pauses.Arrival(now.Monotonic), effects);
                break;
            case Tick:
                Timeouts.OnTick(_node, effects);
                break;
            case EntriesPersisted write:
                OnEntriesPersisted(write, effects);
                break;
            case TermPersisted written:
                OnTermPersisted(written, effects);
                break;
            case Propose propose:
                Proposals.OnPropose(_node, propose, effects);
                break;
            case PrepareBatch:
                Proposals.OnPrepare(_node);
                break;
            case AppendBatch batch:
                Proposals.OnBatch(_node, batch, effects);
                break;
            case Read read:
                ReadIndex.OnRead(_node, read, effects);
                break;
            case Applied applied:
                MachineFeed.OnApplied(_node, applied, effects);
                break;
            case MachineChanged machine:
                _node.Machine = machine.Condition;
                break;
            case ClocksCompared clocks:
                _node.Clocks = clocks;
                break;
            case SnapshotStored taken:
                SnapshotTaking.OnTaken(_node, taken.Snapshot, effects);
                break;
            case SnapshotAdvanced advanced:
                _node.Budget.OnWritten(advanced.Bytes);
                MachineFeed.Feed(_node, effects);
                break;
            case SnapshotNotStored failed:
                SnapshotTaking.OnFailed(_node, failed.At, effects);
                break;
            case RequestSnapshot request:
                SnapshotTaking.OnRequest(_node, request, effects);
                break;
            case SnapshotCorrupt corrupt:
                SnapshotTaking.OnCorrupt(_node, corrupt.Snapshot, effects);
                break;
            case SnapshotGone gone:
                SnapshotSending.OnGone(_node, gone, effects);
                break;
            case SnapshotChunkStored stored:
                SnapshotReceiving.OnStored(_node, stored, effects);
                break;
            case SnapshotReceived received:
                SnapshotReceiving.OnReceived(_node, received, effects);
                break;
            case SnapshotNotReceived failed:
                SnapshotReceiving.OnNotReceived(_node, failed, effects);
                break;
            case MachineRenewed renewed:
                SnapshotReceiving.OnRenewed(_node, renewed, effects);
                break;
            case MachineRestored restored:
                SnapshotReceiving.OnRestored(_node, restored, effects);
                break;
            case Campaign:
                Election.OnElectionTimeout(_node, effects);
                break;
            case LeaderGone gone:
                EarlyElection.OnLeaderGone(_node, gone, effects);
                break;
            case ReadLocal read:
                LocalReads.OnRead(_node, read, effects);
                break;
            case TransferLeadership transfer:
                LeadershipTransfer.OnRequest(_node, transfer, effects);
                break;
            case ChangeMembership change:
                Membership.OnRequest(_node, change, effects);
                break;
            case InitialMemberSeen met:
                MemberStorages.OnMet(_node, met);
                break;
            case ClusterHeard:
                Bootstrapping.OnClusterHeard(_node, effects);
                break;
            case Bootstrap bootstrap:
                Bootstrapping.OnBootstrap(_node, bootstrap, effects);
                break;
            case PeerFormatSeen told:
                FormatSwitch.OnPeerFormat(_node, told, effects);
                break;
            case HeartbeatsHeard heard:
                Quiescence.OnHeartbeats(_node, heard);
                break;
            case PeerActive spoke:
                Quiescence.OnPeerActive(_node, spoke.Node);
                break;
            case AnnounceCommit:
                if (_node.Role == RaftRole.Leader) ReadRounds.AskAll(_node, effects);
                break;
            case Archived archived:
                _node.Archive.Last = archived.Last;
                SnapshotTaking.Compact(_node, effects);
                break;
            case DiscardLog discard:
                SnapshotTaking.OnDiscard(_node, discard.UpTo, effects);
                break;
            case CheckLeadership:
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(input), input, "The core does not know this input.");
        }

        EarlyElection.AfterStep(_node, effects);
        Repairing.AfterStep(_node, effects);
        Quiescence.AfterStep(_node);
        if (_node.TermAndVote.NextWrite() is { } changed) effects.Add(changed);
    }

    /// <summary>Handles a peer's message. Only here does a message raise the term (Raft 5.1).</summary>
    void Receive(RaftMessage message, Arrival arrival, Effects effects)
    {
        _node.Arrival = arrival;
        if (_node.Quiescence.IsQuiescent) Quiescence.OnPeerActive(_node, message.From);
        // A pre-vote changes nothing at the voter, whatever its term (thesis 9.6; B17). Neither does an election under
        // a living leader (thesis 4.2.3): a node that comes back with a high term must not depose it (B23). Unless the
        // leader asked for it (thesis 3.10).
        var mayRaise = message is not VoteRequest election
            || (election.Kind == ElectionKind.Vote && (election.IsTransfer || !_node.LeaderIsAlive));
        if (message.Term > _node.Term && mayRaise)
            RoleChanges.BecomeFollower(_node, message.Term, $"node {message.From} is in term {message.Term}", effects);

        // Every answer carries our term, which may leave only once it is durable. Until then messages wait; too many
        // are dropped, as a network may.
        if (_node.TermAndVote.IsTermDurable) Dispatch(message, effects);
        else if (message is VoteRequest request && Election.TryGrantInNewTerm(_node, request, effects)) return;
        else if (_node.Deferred.Count < _node.Options.MaxDeferredMessages) _node.Deferred.Enqueue((message, arrival));
    }

    void Dispatch(RaftMessage message, Effects effects)
    {
        switch (message)
        {
            case VoteRequest request:
                Election.OnVoteRequest(_node, request, effects);
                break;
            case VoteReply reply:
                Election.OnVoteReply(_node, reply, effects);
                break;
            case AppendEntries append:
                FollowerReplication.OnAppendEntries(_node, append, effects);
                break;
            case AppendEntriesReply reply:
                LeaderReplication.OnReply(_node, reply, effects);
                break;
            case InstallSnapshot install:
                SnapshotReceiving.OnInstallSnapshot(_node, install, effects);
                break;
            case InstallSnapshotReply reply:
                SnapshotSending.OnReply(_node, reply, effects);
                break;
            case ReadIndexRequest request:
                ReadIndex.OnRequest(_node, request, effects);
                break;
            case ReadIndexReply reply:
                FollowerReads.OnReply(_node, reply, effects);
                break;
            case TimeoutNow call:
                LeadershipTransfer.OnTimeoutNow(_node, call, effects);
                break;
            default:
                throw new ArgumentOutOfRangeException(nameof(message), message, "The core does not know this message.");
        }
    }

    void OnTermPersisted(TermPersisted written, Effects effects)
    {
        _node.TermAndVote.Confirm(written);
        if (!_node.TermAndVote.IsTermDurable) return;
        Election.OnVoteDurable(_node, effects);

        // Our disk was slow, not the sender: each message counts from when it came.
        for (var waiting = _node.Deferred.Count; waiting > 0; waiting--)
        {
            var (message, arrival) = _node.Deferred.Dequeue();
            Receive(message, arrival, effects);
        }
    }

    void OnEntriesPersisted(EntriesPersisted write, Effects effects)
    {
        if (!_node.Log.Confirm(write)) return;
        _node.Leadership?.ReleasePending(_node);
        if (_node.Role == RaftRole.Leader) LeaderReplication.OnDurable(_node, effects);
        else FollowerReplication.OnDurable(_node, effects);
        SnapshotTaking.OnDurable(_node, effects);
    }
}

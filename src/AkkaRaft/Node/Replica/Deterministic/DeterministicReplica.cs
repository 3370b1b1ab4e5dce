using AkkaRaft.StateMachine;

namespace AkkaRaft.Node;

/// <summary>
/// The facade of everything that a node does only because handlers run on every replica. Such a handler may throw on
/// one replica alone, or may have been edited before a replay. No code outside this folder names its other classes.
/// </summary>
/// <remarks>
/// In a transactional group no handler runs at apply time, so every member here does nothing, or passes its argument
/// through. Each node has it nevertheless: a group can switch to transactions, and a member that is behind then still
/// asks the others about deterministic commands.
/// </remarks>
internal sealed class DeterministicReplica
{
    readonly ActiveNode _node;
    readonly ReplayHistory _replays;
    readonly CommandFailures _failures;
    readonly StateDoubt _doubt;
    readonly ReplayCheck _replay;
    readonly FailureConfirmations _confirmations;
    readonly FailureWitness _witness;
    readonly RecordedFailures _recorded = new();

    public DeterministicReplica(NodeContext context, ActiveNode node, Retained retained, MachineTypes types,
        ProposalQueue proposals, OwnRequests requests, PeerLinks peers, CheckSchedule checks, ReplicaDigests digests,
        Resync resync)
    {
        (_node, _replays) = (node, retained.Replays);
        _failures = new CommandFailures(context, node, proposals, checks);
        _doubt = new StateDoubt(context, node, checks, resync, _replays);
        _replay = new ReplayCheck(context, node, requests, checks, digests, _doubt,
            new ReplayDigests(context.Options.Machine.Type, types));
        _confirmations = new FailureConfirmations(context, node, peers, _failures, _doubt, _replays);
        _witness = new FailureWitness(context, node, peers, _confirmations, _doubt);
        Gate = new OutputGate(_confirmations, _witness, _doubt, _replay);
    }

    public OutputGate Gate { get; }

    /// <summary>Why the state may lack a write that other replicas have; null if there is no such doubt.</summary>
    public string? WhyInDoubt => _doubt.Problem;

    /// <inheritdoc cref="FailureConfirmations.Problem" />
    public string? Problem => _confirmations.Problem;

    /// <summary>Whether the node replays its log to end a doubt, and has not reached the command yet.</summary>
    public bool IsReplaying => _node.State.Applied < _replays.Last;

    /// <summary>Whether it is replaying, and the same command has thrown in an earlier replay.</summary>
    public bool RepeatsReplay => IsReplaying && _replays.IsRepeated;

    /// <inheritdoc cref="CommandFailures.NeedsSnapshot" />
    public LogIndex NeedsSnapshot => _failures.NeedsSnapshot;

    /// <inheritdoc cref="CommandFailures.LastUnrecorded" />
    public LogIndex LastUnrecorded => _failures.LastUnrecorded;

    /// <summary>The digest of a state as the log keeps it, so that a replay or a fold can be verified.</summary>
    public static StateDigest DigestOf(DigestReply all, Type machine, MachineTypes types) =>
        new ReplayDigests(machine, types).DigestOf(all);

    /// <inheritdoc cref="ReplayDigests.ContractsOf" />
    public static ulong ContractsOf(ComparableState state, Type machine, MachineTypes types) =>
        new ReplayDigests(machine, types).ContractsOf(state.Contracts);

    public void Start() => _replay.Start();

    /// <summary>Decides the failures that other replicas have answered for. That may put the state in doubt.</summary>
    public void ConfirmFailures() => _confirmations.Advance();

    /// <summary>Acts on the output that has just been released.</summary>
    /// <param name="isTransferring">Whether this node has handed over, and its successor may need its vote.</param>
    public void Advance(bool isTransferring)
    {
        _witness.AnswerWaiting();
        // The released batch has decided whether a record is proposed now, or waits for the next commands.
        _failures.RecordIfDue();
        // The first exit counts, and a node whose output has made it refuse to start must not replay instead.
        _doubt.ReplayIfDue(isTransferring);
    }

    public void OnTick()
    {
        _confirmations.OnTick();
        _failures.OnTick();
    }

    public void OnApplied(EntriesApplied applied)
    {
        _replay.OnApplied(applied);
        _doubt.OnApplied(applied);
    }

    public void OnRestored(SnapshotRestored restored) => _replay.OnRestored(restored);

    public void OnLeadershipLost() => _failures.OnLeadershipLost();

    public void OnRequest(OutcomeRequest request) => _witness.OnRequest(request);

    public void OnReply(OutcomeReply reply) => _confirmations.OnReply(reply);

    public void OnDigestOfReplay(DigestReply digest) => _replay.OnDigest(digest);

    /// <summary>Takes each committed note before the entries that precede it go to the machine.</summary>
    public void OnCommitted(MachineNote note)
    {
        if (note is FailureRecord record) _recorded.Add(record);
        else if (note is CheckEnded check) _replay.OnCommitted(check);
    }

    /// <summary>Marks the entries that the machine must skip, and the one at which a replay is verified.</summary>
    /// <returns>How many of them to send as a batch of their own, which ends at that entry; 0 for none.</returns>
    public int Prepare(CommittedEntry[] entries)
    {
        _recorded.Annotate(entries);
        return _replay.Prepare(entries);
    }

    /// <inheritdoc cref="CommandFailures.ReleaseResults" />
    public IReadOnlyList<EntryResult> ReleaseResults(EntriesApplied applied) => _failures.ReleaseResults(applied);

    /// <inheritdoc cref="CommandFailures.AddRecords" />
    public void AddFailureRecords() => _failures.AddRecords();

    /// <inheritdoc cref="StateDoubt.KeepState" />
    public void KeepState() => _doubt.KeepState();

    /// <summary>What survives an internal restart of the node.</summary>
    public sealed class Retained
    {
        public ReplayHistory Replays { get; } = new();
    }
}

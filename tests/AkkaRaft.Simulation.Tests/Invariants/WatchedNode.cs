using AkkaRaft.StateMachine;

namespace AkkaRaft.Simulation.Tests.Invariants;

/// <summary>
/// Reports to the invariants what a node of a <see cref="LoopCluster"/> does, and what its clients receive. Its machine
/// counts entries.
/// </summary>
internal sealed class WatchedNode(int number, World world, Lie lie) : INodeObserver
{
    readonly Dictionary<EntryId, int> _appended = [];
    readonly HashSet<int> _reads = [];
    long _count;

    /// <summary>How many operations ended in which way.</summary>
    public Dictionary<OperationOutcome, int> Ended { get; } = new()
        { [OperationOutcome.Done] = 0, [OperationOutcome.NotDone] = 0, [OperationOutcome.Unknown] = 0 };

    public int Answered { get; private set; }

    public long Steps { get; private set; }

    public void Joined(RaftCore core) => world.Joins(number, core.State);

    public void Left()
    {
    }

    // The disk reports it.
    public void Stored(AppendToLog stored)
    {
    }

    public void Stepped(RaftCore core, Input input, IReadOnlyList<Effect> effects)
    {
        Steps++;
        if (input is Propose propose)
        {
            foreach (var proposal in propose.Proposals)
                world.Begins(Operation(proposal.ProposalId), Entries.Text(proposal.Command!));
        }
        else if (input is Read read)
        {
            foreach (var id in read.ReadIds.Select(Query))
            {
                world.Begins(id);
                _reads.Add(id);
            }
        }

        foreach (var effect in effects) world.Wants(number, effect);
        foreach (var effect in effects) Hear(effect);
        world.Steps(number);
    }

    public void Applied(LogEntry entry, object? result)
    {
        _count += lie == Lie.MachineUsesItsNodesName ? number : 1;
        world.Applies(number, entry, $"{_count}").IsIn(number, entry.Index.Value, $"{_count}");
        if (_appended.Remove(entry.Id, out var operation))
            End(operation, OperationOutcome.Done, lie == Lie.AnswersOneIndexTooLow ? entry.Index.Previous
            : entry.Index);
    }

    public void Restored(EntryId last)
    {
        if (lie != Lie.MachineKeepsItsState) _count = last.Index.Value - (lie == Lie.SnapshotOfAnEarlierMoment ? 1 : 0);
        world.Restores(number, last).IsIn(number, last.Index.Value, $"{_count}");
    }

    public void Crashed()
    {
        LoseAppended();
        foreach (var read in _reads) End(read, OperationOutcome.Unknown);
        _reads.Clear();
        _count = 0;
        world.Crashes(number);
        world[number].Incarnation++;
        world[number].Machines++;
    }

    void Hear(Effect effect)
    {
        switch (effect)
        {
            case ProposalAppended appended:
                _appended.Add(appended.Entry, Operation(appended.ProposalId));
                break;
            case ProposalRefused refused:
                End(Operation(refused.ProposalId), OperationOutcome.NotDone);
                break;
            case ReadReady ready when _reads.Remove(Query(ready.ReadId)):
                Answered++;
                End(Query(ready.ReadId), OperationOutcome.Done, ready.Index, isQuery: true);
                break;
            case ReadRefused refused when _reads.Remove(Query(refused.ReadId)):
                End(Query(refused.ReadId), OperationOutcome.NotDone, isQuery: true);
                break;
            case RoleChange { From: RaftRole.Leader }:
                LoseAppended();
                break;
            case RetainSnapshots { Kept: var kept }:
                // What is newer stays: the core need not know of it yet.
                var newer = world[number].Disk.Snapshots.Slots.Select(slot => slot.Snapshot.Last)
                    .Where(last => kept.All(entry => entry.Index < last.Index));
                world.Keeps(number, [.. kept, .. newer]);
                break;
        }
    }

    void LoseAppended()
    {
        foreach (var operation in _appended.Values) End(operation, OperationOutcome.Unknown);
        _appended.Clear();
    }

    void End(int operation, OperationOutcome outcome, LogIndex index = default, bool isQuery = false)
    {
        Ended[outcome]++;
        world.Ends(operation, outcome, index.Value, isQuery);
    }

    // Proposals and reads are counted apart.
    static int Operation(long proposal) => (int)proposal * 2;

    static int Query(long read) => ((int)read * 2) + 1;
}

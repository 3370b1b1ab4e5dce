using System.IO.Hashing;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// At one index all machines apply the same entry (Raft figure 3) with the same result: each committed entry once, in
/// order, unless a snapshot covers it (Raft 7).
/// </summary>
internal sealed class StateMachineSafety(CommittedLog committed) : ClusterInvariant
{
    /// <summary>Stands for a result that need not equal those of other nodes.</summary>
    public static readonly ReadOnlyMemory<byte> AnyResult = "any result"u8.ToArray();

    static readonly ulong Any = XxHash3.HashToUInt64(AnyResult.Span);

    readonly List<FirstApplied> _applied = [];
    readonly PerNode<Past> _past = new();

    public override string Name => "State Machine Safety";

    public override string Section => "Raft 5.4.3, figure 3";

    /// <summary>A machine may still be reading the node's newest snapshot.</summary>
    public override void OnJoined(NodeView node, ClusterView cluster)
    {
        var past = PastOf(node);
        var snapshot = node.State?.Snapshot?.Last;
        if (snapshot is { } asked && past.Restored is null) past.Asked.Enqueue(asked);
        else Holds(past.Restored == snapshot, cluster,
            $"{node} starts with {Snapshot(snapshot)}, and its machine with {Snapshot(past.Restored)}");
    }

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        var past = PastOf(node);
        // The new state machine is created later, but restore requests for it may come before that.
        if (effect is RenewMachine) past.Reset(past.Machine + 1);
        else if (effect is BeginReceiving { FeedsMachine: true } coming) past.Asked.Enqueue(coming.Snapshot.Last);
        else if (effect is RestoreMachine { HasBegun: false } restore) past.Asked.Enqueue(restore.Snapshot.Last);
    }

    /// <summary>A machine that the node asked for may never have been made.</summary>
    public override void OnCrashed(NodeView node, ClusterView cluster) => _past[node].Reset(node.Machines);

    public override void OnRestored(NodeView node, EntryId last, ClusterView cluster)
    {
        foreach (var each in cluster.Nodes) committed.Follow(each);
        var past = PastOf(node);
        Holds(last.Index > past.Last, cluster,
            $"the machine of {node} restores a snapshot of {last}, and the last that it applied is "
            + $"{past.Last}");
        Holds(committed.Has(last), cluster,
            $"the machine of {node} restores a snapshot of {last}, and what is committed "
            + $"{committed.Describe(last.Index)}");
        // Unknown before the node joins. The machine may skip all but the newest requested snapshot.
        var isAsked = node.State is null;
        while (!isAsked && past.Asked.TryDequeue(out var asked)) isAsked = asked == last;
        Holds(isAsked, cluster, $"the machine of {node} restores a snapshot of {last}, which it was not asked "
            + $"for");
        (past.Last, past.Restored) = (last.Index, last);
    }

    public override void OnApplied(NodeView node, LogEntry entry, ReadOnlyMemory<byte> result, ClusterView cluster)
    {
        committed.Follow(node);
        var past = PastOf(node);
        Holds(entry.Index == past.Last.Next, cluster,
            $"the machine of {node} applies entry {entry.Id}, and the last that it applied is {past.Last}");
        past.Last = entry.Index;

        if (entry.Index > committed.Last)
        {
            cluster.Report(Name, $"the machine of {node} applies entry {entry.Id}; entries are committed up to "
                + $"{committed.Last} only");
            return;
        }

        Holds(node.State is not { } state || entry.Index <= state.CommitIndex, cluster,
            $"the machine of {node} applies entry {entry.Id}, and the node's commit index is "
            + $"{node.State?.CommitIndex}");
        Holds(CommittedLog.AreSame(entry, committed[entry.Index].Entry), cluster,
            $"the machine of {node} applies entry {entry.Id}, and what is committed there is entry "
            + $"{committed[entry.Index].Entry.Id}{Beside(entry)}");
        Compare(node, entry, XxHash3.HashToUInt64(result.Span), cluster);
    }

    void Compare(NodeView node, LogEntry entry, ulong result, ClusterView cluster)
    {
        var position = (int)entry.Index.Value - 1;
        // Skipped entries have been reported.
        while (_applied.Count <= position) _applied.Add(default);
        var first = _applied[position];
        if (first.Node is null)
        {
            _applied[position] = new FirstApplied(node, entry, result);
            return;
        }

        Holds(CommittedLog.AreSame(entry, first.Entry), cluster,
            $"the machine of {node} applies entry {entry.Id}; that of node {first.Node.Id} applied entry "
            + $"{first.Entry.Id} at this index{Beside(entry)}");
        Holds(result == first.Result || result == Any || first.Result == Any, cluster,
            $"the machines of {node} and node {first.Node.Id} came to different results at entry {entry.Id} "
            + $"({result:x16} and {first.Result:x16}): the handler uses something besides the command, the state and "
            + $"{nameof(RaftStateMachine)}.Entry");
    }

    Past PastOf(NodeView node)
    {
        var past = _past[node];
        if (past.Machine < node.Machines) past.Reset(node.Machines);
        return past;
    }

    static string Snapshot(EntryId? last) => last is { } known ? $"a snapshot of {known}" : "no snapshot";

    static string Beside(LogEntry entry) =>
        entry is CommandEntry command
        ? $"; the command is {command.Command}, checksum {command.Command.Checksum:x8}"
        : "";

    readonly record struct FirstApplied(NodeView Node, LogEntry Entry, ulong Result);

    sealed class Past
    {
        /// <summary>The number of the node's machine.</summary>
        public int Machine { get; private set; }

        public LogIndex Last { get; set; }

        /// <summary>The machine's last snapshot.</summary>
        public EntryId? Restored { get; set; }

        /// <summary>The snapshots that the machine was asked to restore.</summary>
        public Queue<EntryId> Asked { get; } = [];

        public void Reset(int machine)
        {
            (Machine, Last, Restored) = (machine, LogIndex.Zero, null);
            Asked.Clear();
        }
    }
}

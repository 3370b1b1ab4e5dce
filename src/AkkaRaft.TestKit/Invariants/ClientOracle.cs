using System.Runtime.InteropServices;
using AkkaRaft.TestKit.Planning;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// An acknowledged command is committed at its index on a majority of disks; a refused one never is; none is committed
/// more often than sent; an operation ends once; no reply is older than any client's knowledge at the request (Raft 8,
/// thesis 6.3, 6.4).
/// </summary>
internal sealed class ClientOracle(CommittedLog committed) : ClusterInvariant
{
    readonly HashSet<int> _ended = [];
    readonly Dictionary<LogIndex, Operation> _acknowledged = [];
    readonly Dictionary<Payload, CommittedCommand> _commands = [];
    readonly HashSet<(LogIndex Session, long Sequence)> _copies = [];
    readonly Dictionary<(object Input, LogIndex Index), (Operation Operation, string Output)> _answers = [];
    readonly Dictionary<LogIndex, LogIndex> _lastRepeats = [];
    readonly Dictionary<LogIndex, long> _lowestUnanswered = [];
    LogIndex _counted;

    public override string Name => "Clients Are Told The Truth";

    public override string Section => "Raft 8, thesis 6.3, 6.4";

    public override void OnStep(NodeView node, ClusterView cluster)
    {
        committed.Follow(node);
        while (_counted < committed.Last)
        {
            _counted = _counted.Next;
            FollowSession(committed[_counted].Entry);
            if (committed[_counted].Entry is not CommandEntry entry || IsOutOfTurn(entry)) continue;
            if (cluster.Transactions.CommandOf(entry) is { } command) Count(entry with { Command = command }, cluster);
            if (cluster.Transactions.Find(entry)?.Repeats is { } first) _lastRepeats[first] = _counted;
        }
    }

    public override void OnEnded(Operation operation, ClusterView cluster)
    {
        foreach (var node in cluster.Nodes) OnStep(node, cluster);
        Holds(_ended.Add(operation.Number), cluster,
            $"{Show(operation)} has ended before, and ends again as {operation.Outcome}");
        if (!cluster.Clients.TryGetBegun(operation.Number, out var begun))
        {
            cluster.Report(Name, $"{Show(operation)} ends as {operation.Outcome}, and was never begun");
            return;
        }

        switch (operation.Outcome)
        {
            case OperationOutcome.Done when operation.IsQuery:
                CheckAnswer(operation, begun, cluster);
                break;
            case OperationOutcome.Done:
                CheckAcknowledgement(operation, begun, cluster);
                break;
            case OperationOutcome.NotDone when operation.FailedAt is null && begun.Command is { } command:
                CheckRefusal(operation, command, cluster);
                break;
        }
    }

    void FollowSession(LogEntry entry)
    {
        var (session, lowest) = entry switch
        {
            CommandEntry { Stamp: { } stamp } => (stamp.Session, stamp.LowestUnanswered),
            KeepSessionEntry keep => (keep.Session, keep.LowestUnanswered),
            _ => (LogIndex.Zero, 0),
        };
        if (lowest > _lowestUnanswered.GetValueOrDefault(session)) _lowestUnanswered[session] = lowest;
    }

    /// <summary>Every replica skips such a copy. <see cref="ActorsKeepOrder"/> checks that.</summary>
    bool IsOutOfTurn(CommandEntry entry) => entry is { IsOrdered: true, Stamp: var (session, sequence, _) }
        && sequence > _lowestUnanswered[session] && !_copies.Contains((session, sequence - 1));

    /// <summary>Counts copies within a session once; <see cref="AppliedAtMostOnce"/> checks that one runs.</summary>
    void Count(CommandEntry entry, ClusterView cluster)
    {
        if (cluster.Clients.IsOfApplication(entry.Command)) return;
        if (entry.Stamp is { } stamp && !_copies.Add((stamp.Session, stamp.Sequence))) return;
        ref var found = ref CollectionsMarshal.GetValueRefOrAddDefault(_commands,
            cluster.Clients.AsCounted(entry.Command), out _);
        var before = found.Last;
        var what = entry.Command;
        found = new CommittedCommand(found.Times + 1, entry.Index);
        var sent = cluster.Clients.SentOf(entry.Command);
        Holds(sent.Begun > 0, cluster,
            $"entry {entry.Id} is committed with the command {what}, checksum {what.Checksum:x8}, which no client "
            + $"sent");
        Holds(sent.Begun == 0 || found.Times <= sent.MayBeCommitted, cluster,
            $"entry {entry.Id} is committed with the command {what}, checksum {what.Checksum:x8}, which is committed "
            + $"{found.Times} times now (before at index {before}); {sent.Begun} operations had it, and {sent.NotDone} "
            + $"of them were reported as definitely not applied");
    }

    void CheckAcknowledgement(Operation operation, BegunOperation begun, ClusterView cluster)
    {
        var index = operation.Index;
        if (index <= LogIndex.Zero || index > committed.Last)
        {
            cluster.Report(Name, $"{Show(operation)} was acknowledged at index {index}; entries are committed up to "
                + $"{committed.Last} only");
            return;
        }

        var entry = committed[index];
        Holds(cluster.Transactions.CommandOf(entry.Entry) is { } command
            && cluster.Clients.AsCounted(command).Equals(begun.Command), cluster,
            $"{Show(operation)} was acknowledged at index {index}, and what is committed there is entry "
            + $"{entry.Entry.Id}, which is not its command");
        // The repeat of an idempotency key gets the index of the first command, which KeysApplyOnce checks.
        var mayRepeat = operation.Input is IdempotentCommand;
        Holds(_acknowledged.TryAdd(index, operation) || mayRepeat, cluster,
            $"{Show(operation)} was acknowledged at index {index}, and so was {Show(_acknowledged[index])}");
        Holds(index > begun.Seen || mayRepeat, cluster,
            $"{Show(operation)} was acknowledged at index {index}, and a client had seen "
            + $"index {begun.Seen} before it was sent");

        // A repeat is answered by an entry of its own. The voters of the first may be from before a forced recovery.
        if (mayRepeat && _lastRepeats.TryGetValue(index, out var repeat)) entry = committed[repeat];
        // The answer may be late, and a disk have lost the entry meanwhile.
        var holders = cluster.IdsOf(node => node.Disk.Holds(entry.Entry.Id) || node.Disk.HasFloorAbove(entry.Entry.Id));
        if (entry.Lacking(holders) is { } lacking)
            cluster.Report(Name, $"{Show(operation)} was acknowledged at index {index}, and entry {entry.Entry.Id} is "
                + $"on {lacking.Voters.Count(holders.Contains)} disks of {lacking.Voters.Length} voters");
    }

    void CheckAnswer(Operation operation, BegunOperation begun, ClusterView cluster)
    {
        CheckSameness(operation, cluster);
        if (operation.IsLocal)
        {
            Holds(operation.Index >= operation.MinIndex, cluster,
                $"{Show(operation)} got an answer of index {operation.Index}, and wanted one of {operation.MinIndex} "
                + $"at least");
        }

        Holds(operation.IsLocal || operation.Index >= begun.Seen, cluster,
            $"{Show(operation)} got an answer of index {operation.Index}, and a client had seen "
            + $"index {begun.Seen} before it was sent");
        Holds(operation.Index <= committed.Last, cluster,
            $"{Show(operation)} got an answer of index {operation.Index}; entries are committed up to "
            + $"{committed.Last} only");
    }

    /// <summary>At one index all nodes have the same state, and so the same answers.</summary>
    void CheckSameness(Operation operation, ClusterView cluster)
    {
        var output = CodeText.Of(operation.Output);
        if (!_answers.TryGetValue((operation.Input, operation.Index), out var before))
            _answers.Add((operation.Input, operation.Index), (operation, output));
        else if (operation.IsLocal || before.Operation.IsLocal)
        {
            Holds(output == before.Output, cluster,
                $"{Show(operation)} got {output} at index {operation.Index}, and {Show(before.Operation)} got "
                + $"{before.Output} at the same index. With local reads, an answer must depend on the state alone, "
                + $"and not on a clock or a field");
        }
    }

    void CheckRefusal(Operation operation, Payload command, ClusterView cluster)
    {
        var found = _commands.GetValueOrDefault(command);
        var sent = cluster.Clients.SentOf(command);
        Holds(found.Times <= sent.MayBeCommitted, cluster,
            $"{Show(operation)} was reported as definitely not applied, and its command is committed {found.Times} "
            + $"times, last at index {found.Last}; {sent.Begun} operations had it, and {sent.NotDone} of them were "
            + $"reported so");
    }

    static string Show(Operation operation) =>
        $"operation {operation.Number} of client {operation.Client} ({(operation.IsQuery ? "query" : "command")} "
        + (operation.Input is IdempotentCommand keyed ? $"{keyed.Command} with the key {keyed.Key})"
            : $"{operation.Input})");

    readonly record struct CommittedCommand(int Times, LogIndex Last);
}

using AkkaRaft.StateMachine;

namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// Checks four rules of the outbox. A message is marked as delivered only after its receiver got it. Its result is
/// applied at only one log index. Only committed messages are delivered. Messages with one key are delivered in order.
/// </summary>
internal sealed class OutboxDelivers(CommittedLog committed) : ClusterInvariant
{
    readonly Dictionary<ActionOrdinal, string> _ids = [];
    readonly Dictionary<ActionOrdinal, LogIndex> _results = [];

    public override string Name => "Outbox Delivers";

    public override string Section => "docs/outbox.md";

    public override void OnAttempt(NodeView node, string id, object message, ClusterView cluster)
    {
        var ordinal = ChangePosition.Parse(id).ActionOrdinal;
        _ids.TryAdd(ordinal, id);
        Holds(_ids[ordinal] == id, cluster,
            $"{node} delivers a message as {id}, and it was delivered as {_ids[ordinal]}");
        Holds(ordinal.Index <= node.State!.CommitIndex.Value, cluster, $"{node} delivers {id} before it is committed");
        if (node.Actions()?.Outbox.Rows is not { } rows || rows.Find(ordinal.Key) is not { Exists: true } row
            || ActionRows.MessageIn(row) is not { HasKey: true, Key: var key }) return;
        Holds(rows.Scan(to: ordinal.Key).All(earlier => ActionRows.MessageIn(earlier).Key != key), cluster,
            $"{node} delivers {id} before an earlier message with the key {key}");
    }

    public override void OnEffect(NodeView node, Effect effect, ClusterView cluster)
    {
        if (effect is not AppendToLog append || node.State?.Role != RaftRole.Leader) return;
        foreach (var entry in append.Entries)
        {
            if (cluster.Transactions.NoteOf(entry) is not DeliveryEnded { Error: null, Message: var ordinal }) continue;
            Holds(_ids.TryGetValue(ordinal, out var id) && cluster.Received.Contains(id), cluster,
                $"{node} ends the message of index {ordinal.Index} in entry {entry.Id}, and its receiver never got it");
        }
    }

    public override void OnTakesEffect(NodeView node, CommandEntry entry, ClusterView cluster)
    {
        committed.Follow(node);
        if (entry.Index > committed.Last
            || cluster.Transactions.NoteOf(committed[entry.Index].Entry) is not DeliveryEnded { Error: null } ended)
            return;
        _results.TryAdd(ended.Message, entry.Index);
        Holds(_results[ended.Message] == entry.Index, cluster, $"the machine of {node} applies a result of the message "
            + $"of index {ended.Message.Index} at {entry.Index}, and one was applied at {_results[ended.Message]}");
    }
}

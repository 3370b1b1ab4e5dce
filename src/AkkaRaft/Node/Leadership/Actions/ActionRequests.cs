using Akka.Actor;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Node;

/// <summary>
/// Serves operators on a leader: it lists timers and outbox messages, and appends an entry to resume or drop some, to
/// move a projection, or to begin a purge.
/// </summary>
internal sealed class ActionRequests(NodeContext context, ActiveNode node, LeaderWrites writes, LeaderHints hints)
{
    const int MaxShownBytes = 2048;

    readonly Dictionary<EntryId, (IActorRef Client, long RequestId)> _orders = [];

    // Those for which the machine reports no count, each with the number that its reply has instead.
    readonly Queue<(EntryId Entry, long Changed)> _uncounted = [];

    public void OnRequest(ActionsRequest request, IActorRef client)
    {
        if (!writes.MayPropose || _orders.Count >= context.Settings.MaxPendingReads)
        {
            client.Tell(request.Refuse(context.Id, hints.Current, ""));
        }
        else if (request.Order is { } order)
        {
            // A deterministic group has no holds that the plain order would end too.
            Propose(writes.AreEvaluated ? order : order.Releasing ?? order, request, client);
        }
        else if (request.PurgeThrough > LogIndex.Zero)
        {
            if (node.State.LastMoment.Rules.HasPurges) Propose(new Purged(request.PurgeThrough), request, client);
            else client.Tell(new ActionsReply(context.Id, hints.Current, request.RequestId));
        }
        else if (request.Offset is { } offset)
        {
            if (context.Projections.Knows(new(offset.Name, offset.Journal)) && writes.AreEvaluated)
                Propose(new ProjectionMove(offset), request, client);
            else client.Tell(new ActionsReply(context.Id, hints.Current, request.RequestId));
        }
        else
        {
            client.Tell(new ActionsReply(context.Id, hints.Current, request.RequestId)
            {
                Rows = Page(request),
                UtcTicks = context.Now.Utc.UtcTicks,
                Clock = GroupClock.At(node.State, context.Now.Monotonic),
            });
        }
    }

    public void OnApplied(EntriesApplied applied)
    {
        if (_orders.Count == 0) return;

        foreach (var (entry, selected) in applied.Output?.Orders ?? []) Answer(entry, selected);

        while (_uncounted.TryPeek(out var order) && order.Entry.Index <= applied.UpTo)
            Answer(_uncounted.Dequeue().Entry, order.Changed);
    }

    public void End()
    {
        foreach (var (client, requestId) in _orders.Values)
            client.Tell(new ActionsReply(context.Id, hints.Nobody, requestId) { IsRefused = true }, context.Self);
        _orders.Clear();
    }

    void Propose(MachineNote note, ActionsRequest request, IActorRef client) => writes.Propose([note], appended =>
    {
        if (appended is not { } entry)
        {
            client.Tell(request.Refuse(context.Id, hints.Nobody, ""), context.Self);
            return;
        }

        _orders.Add(entry, (client, request.RequestId));
        if (note is not ActionOrder) _uncounted.Enqueue((entry, note is Purged ? entry.Index.Value : 1));
    });

    void Answer(EntryId order, long changed)
    {
        if (_orders.Remove(order, out var asked))
            asked.Client.Tell(new ActionsReply(context.Id, hints.Current, asked.RequestId) { Changed = changed });
    }

    List<byte[]> Page(ActionsRequest request)
    {
        var view = context.Machine.Actions;
        List<byte[]> rows = [];
        var bytes = 0;
        foreach (var row in (request.OfOutbox ? view.Outbox.Rows : view.Timers.All).Scan(request.From.ToArray()))
        {
            var shown = row.Bytes.Length <= MaxShownBytes ? row : WithoutData(row, request.OfOutbox);
            if ((bytes += shown.Bytes.Length + 8) > context.Settings.AppendMaxBytes && rows.Count > 0) break;
            rows.Add(shown.Bytes);
        }

        return rows;
    }

    static Row WithoutData(Row row, bool ofOutbox)
    {
        IMessage value = ofOutbox ? ActionRows.MessageIn(row) : ActionRows.TimerIn(row);
        (value is Proto.Timer timer ? timer.Command : ((Proto.OutboxMessage)value).Message).Data = ByteString.Empty;
        return ActionRows.Of(row.Key, value);
    }
}

using AkkaRaft.Persistence.Formats;
using AkkaRaft.Persistence.Machine;
using Bytes = System.ReadOnlyMemory<byte>;

namespace AkkaRaft.Persistence;

/// <summary>
/// The state machine that stores the events and snapshots of persistent actors. <c>WithRaftPersistence</c> or
/// <see cref="RaftPersistence"/> runs it.
/// </summary>
/// <remarks>It sees only bytes, so a node needs neither the types nor the serializers of the events.</remarks>
public sealed class PersistenceMachine : TableStateMachine
{
    internal const string Feed = "appends";

    /// <summary>All event offsets are above this, so a query can recognize those of other journals.</summary>
    internal const long LeastOffset = 1_000_000_000_000_000;

    readonly Cell<long> _lastOffset;
    readonly Cell<long> _purgeSetAt;
    readonly ChangeFeed<byte[]> _feed;
    readonly Heads _heads;
    readonly EventChains _chains;
    readonly Deletions _deletions;
    readonly Snapshots _snapshots;

    /// <summary>Makes an empty machine.</summary>
    public PersistenceMachine()
    {
        _lastOffset = Cell("last offset", 0L);
        _purgeSetAt = Cell("purge set at", 0L);
        _feed = ChangeFeed<byte[]>(Feed);
        _heads = new Heads(Table<string, Bytes>("heads"), Table<long, Bytes>("ids"));
        _chains = new EventChains(_heads, Table<long, Bytes>("events"), Table<(string, long), Bytes>("event index"),
            Table<(string, long), Bytes>("tags"));
        _deletions = new Deletions(_heads, _chains, Table<string, long>("deletions"));
        _snapshots = new Snapshots(_heads, Table<(string, long), Bytes>("snapshot times"),
            Table<(string, long), Bytes>("snapshots"));

        Command((byte[] operations) => Apply(operations));
        Command<PurgeEvents>(_ =>
        {
            _deletions.Continue(new CommandScope(0));
            if (_deletions.ArePending) SchedulePurge();
        });
        Query((byte[] query) => (Read(PageQuery.Read(query)) with { History = GroupHistory.FirstRevision }).ToBytes());
        Query((GetFeedStart _) => new FeedStart(FeedPosition));
    }

    byte[] Apply(byte[] operations)
    {
        // A restore or a recovery sets FirstRevision to its time in microseconds. So offsets continue above the lost
        // ones, which projections may have stored.
        var scope = new CommandScope(Math.Max(Math.Max(_lastOffset.Value, LeastOffset), GroupHistory.FirstRevision));
        var (reader, refused, wasPurging) = (new ByteReader(operations), new ByteWriter(0), _deletions.ArePending);
        for (var ordinal = 0; reader.HasMore; ordinal++)
        {
            if (!Apply(Operation.Read(reader.Block()), scope)) refused.Number(ordinal);
        }

        // Setting the timer again postpones it. But an operator may have dropped one that is long overdue.
        if (_deletions.ArePending
            && (!wasPurging || Entry.GroupClock.Ticks - _purgeSetAt.Value > TimeSpan.TicksPerSecond)) SchedulePurge();
        if (!scope.Written.IsEmpty)
        {
            _lastOffset.Value = scope.LastOffset;
            _feed.Publish(scope.Written.ToBytes());
        }

        return refused.ToArray();
    }

    bool Apply(Operation operation, CommandScope scope)
    {
        if (operation.Kind == OperationKind.Append) return _chains.Append(operation, scope);
        if (!operation.Fence.Admits(_heads.Find(operation.Id)?.Last ?? default)) return false;
        switch (operation.Kind)
        {
            case OperationKind.SaveSnapshot:
                _snapshots.Save(operation, scope);
                return true;
            case OperationKind.DeleteEvents:
                _deletions.Delete(operation, scope);
                return true;
            case OperationKind.DeleteSnapshots:
                _snapshots.Delete(operation);
                return true;
            default:
                throw Unknown("operation", (int)operation.Kind);
        }
    }

    Page Read(PageQuery query) => query.Kind switch
    {
        PageKind.EventsOfId => EventsOfId(query),
        PageKind.EventsOfTag => Paging.Take(query, _lastOffset.Value, _chains.OfTag(query), IsLive),
        PageKind.AllEvents => Paging.Take(query, _lastOffset.Value, _chains.All(query), IsLive),
        PageKind.Ids => Paging.Take(query, _lastOffset.Value, _heads.Ids(query), _ => true),
        PageKind.Snapshots => _snapshots.List(query),
        PageKind.NewestSnapshot => _snapshots.Newest(query),
        _ => throw Unknown("query", (int)query.Kind),
    };

    Page EventsOfId(PageQuery query)
    {
        var head = _heads.Find(query.Name) ?? default;
        var after = Math.Max(query.After, head.DeletedTo);
        var rows = after >= Math.Min(query.Through, head.Last.Highest) ? [] : _chains.OfId(query.Name, head, after)
            .Select(row => row with { Position = EventRow.Read(row.Bytes).Number })
            .TakeWhile(row => row.Position <= query.Through);
        return Paging.Take(query, head.Last.Highest, rows, _ => true)
            with { DeletedTo = head.DeletedTo, Writer = head.Last.Writer };
    }

    bool IsLive(PageEntry row) => !_deletions.Hides(row);

    void SchedulePurge()
    {
        _purgeSetAt.Value = Entry.GroupClock.Ticks;
        After(TimeSpan.FromMilliseconds(10), "purge", new PurgeEvents(), holdAfterRestore: false);
    }

    static NotSupportedException Unknown(string what, int kind) => new(
        $"This version of AkkaRaft.Persistence has no {what} of kind {kind}. Upgrade the nodes before their clients.");
}

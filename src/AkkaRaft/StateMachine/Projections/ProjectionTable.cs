using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using StoredPosition = AkkaRaft.Serialization.Proto.StoredPosition;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>A projection in one journal. The journal is empty if the projection has a single source.</summary>
internal readonly record struct ProjectionKey(string Name, string Journal)
{
    public override string ToString() => RaftProjectionStatus.TitleOf(Name, Journal);
}

/// <summary>How far a projection has read. <see cref="StoredPosition"/> explains the members.</summary>
internal sealed record ProjectionPosition(long Previous, long Offset, int Handled, long EventTicks, ulong SetBy)
{
    public static readonly ProjectionPosition Beginning = new(0, 0, 0, 0, 0);
}

/// <summary>The committed positions. Any thread may read them.</summary>
/// <param name="Positions">Also those of projections that this build lacks.</param>
/// <param name="IsHeld">Whether they wait for an operator, because the group was restored or recovered.</param>
internal sealed record ProjectionView(ImmutableDictionary<ProjectionKey, ProjectionPosition> Positions, bool IsHeld)
{
    public static readonly ProjectionView Empty = new([], IsHeld: false);

    public bool HasStarted(string name) => Positions.Keys.Any(key => key.Name == name);
}

/// <summary>
/// The hidden table of the projections' positions. Its rows are written in ordinary transactions, so replicas of any
/// release store them, and snapshots and backups have them with the tables that they describe.
/// </summary>
internal sealed class ProjectionTable(TableStore store, ReplicatedState state)
{
    /// <summary>The name of the table, and the command type of the transactions that write only it.</summary>
    public const string Name = "~projections";

    static readonly KeyType Keys = new(typeof((string Name, string Journal)));

    /// <summary>The row that has the history in which the projections were released.</summary>
    static readonly ProjectionKey Released = new("", "");

    (ProjectionKey Key, byte[] Bytes) _lastKey;

    // No build declares the table, so a restore replaces the object.
    StoredTable Table => store.Named(Name, Keys.Shape);

    public static ProjectionView Read(TableStore? store, ReplicatedState state)
    {
        var isRestored = state.HistoryStart.RestoredAt is not null;
        if (store?.Schema.Find(Name) is not { } table)
            return isRestored ? ProjectionView.Empty with { IsHeld = true } : ProjectionView.Empty;

        var (positions, isHeld) = (ProjectionView.Empty.Positions.ToBuilder(), isRestored);
        foreach (var row in table.Rows.Seek(KeyRange.All))
        {
            if (KeyOf(row) is var key && key != Released) positions.Add(key, PositionIn(row));
            else if (Parser<StoredPosition>.Read(row.Value.Span).ReleasedIn == state.History) isHeld = false;
        }

        return new ProjectionView(positions.ToImmutable(), isHeld);
    }

    public ProjectionPosition? Find(ProjectionKey key) =>
        Table.Rows.Find(Encode(key)) is { Exists: true } row ? PositionIn(row) : null;

    /// <summary>Stores a position, and adds that write to those of a transaction.</summary>
    public void Put(ProjectionKey key, ProjectionPosition position, List<StateWrite> writes)
    {
        var stored = new StoredPosition
        {
            Previous = position.Previous,
            Offset = position.Offset,
            Handled = position.Handled,
            EventTicks = position.EventTicks,
            SetBy = position.SetBy,
        };
        Put(key, stored, writes);
    }

    /// <summary>Evaluates a note that has no command.</summary>
    public void Write(ProjectionNote note, List<StateWrite> writes)
    {
        switch (note)
        {
            case ProjectionStart start when Table.Rows.Seek(KeyRange.All).All(row => KeyOf(row).Name != start.Name):
                foreach (var journal in start.Journals)
                    Put(new(start.Name, journal), ProjectionPosition.Beginning, writes);
                break;
            case ProjectionMove { Order: var order } when Find(new(order.Name, order.Journal))?.SetBy != order.Id:
                // Some journals include the offset at which a query starts.
                var handled = order.Offset == 0 ? 0 : int.MaxValue;
                var position = new ProjectionPosition(order.Offset, order.Offset, handled, EventTicks: 0, order.Id);
                Put(new(order.Name, order.Journal), position, writes);
                break;
            case ProjectionRelease:
                Put(Released, new StoredPosition { ReleasedIn = state.History }, writes);
                break;
        }
    }

    static ProjectionKey KeyOf(Row row)
    {
        var (name, journal) = Keys.Decode<(string, string)>(row.Key);
        return new ProjectionKey(name, journal);
    }

    static ProjectionPosition PositionIn(Row row)
    {
        var stored = Parser<StoredPosition>.Read(row.Value.Span);
        return new ProjectionPosition(stored.Previous, stored.Offset, stored.Handled, stored.EventTicks, stored.SetBy);
    }

    byte[] Encode(ProjectionKey key)
    {
        if (_lastKey.Key != key) _lastKey = (key, [.. Keys.Encode((key.Name, key.Journal))]);
        return _lastKey.Bytes;
    }

    void Put(ProjectionKey key, StoredPosition position, List<StateWrite> writes)
    {
        var table = Table;
        var row = table.RowOf(Encode(key), ValueForm.Bytes, position.ToByteArray());
        var write = new StateWrite(WriteKind.Put, row) { Table = table };
        write.ApplyToTable(store.Undo);
        writes.Add(write);
    }
}

using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using ProjectionPosition = AkkaRaft.Serialization.Proto.ProjectionPosition;
using WriteKind = AkkaRaft.Serialization.Proto.WriteKind;

namespace AkkaRaft.StateMachine;

/// <summary>A projection in one journal. The journal is empty if the projection has a single source.</summary>
internal readonly record struct ProjectionKey(string Name, string Journal)
{
    public override string ToString() => RaftProjectionStatus.TitleOf(Name, Journal);
}

/// <summary>The committed positions. Nobody changes them, so any thread may read them.</summary>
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

    // No build declares the table, so a restore replaces the object.
    StoredTable Table => store.Named(Name, Keys.Shape);

    public static ProjectionView Read(TableStore? store, ReplicatedState state)
    {
        var isRestored = state.HistoryStart.RestoredAt is not null;
        if (store?.Schema.Find(Name) is not { } table)
            return isRestored ? ProjectionView.Empty with { IsHeld = true } : ProjectionView.Empty;

        var all = table.Rows.Seek(KeyRange.All).ToImmutableDictionary(KeyOf, PositionIn);
        var isHeld = isRestored && all.GetValueOrDefault(Released)?.ReleasedIn != state.History;
        return new ProjectionView(all.Remove(Released), isHeld);
    }

    public ProjectionPosition? Find(ProjectionKey key) =>
        Table.Rows.Find(Keys.Encode((key.Name, key.Journal))) is { Exists: true } row ? PositionIn(row) : null;

    /// <summary>Stores a position, and adds that write to those of a transaction.</summary>
    public void Put(ProjectionKey key, ProjectionPosition position, List<StateWrite> writes)
    {
        var table = Table;
        var row = table.RowOf(Keys.Encode((key.Name, key.Journal)), ValueForm.Bytes, position.ToByteArray());
        var write = new StateWrite(WriteKind.Put, row) { Table = table };
        write.ApplyToTable(store.Undo);
        writes.Add(write);
    }

    /// <summary>Evaluates a note that has no command.</summary>
    public void Write(ProjectionNote note, List<StateWrite> writes)
    {
        switch (note)
        {
            case ProjectionStart start when Table.Rows.Seek(KeyRange.All).All(row => KeyOf(row).Name != start.Name):
                foreach (var journal in start.Journals) Put(new(start.Name, journal), new(), writes);
                break;
            case ProjectionMove { Order: var order } when Find(new(order.Name, order.Journal))?.SetBy != order.Id:
                var position = new ProjectionPosition { Previous = order.Offset, Offset = order.Offset };

                // Some journals include the offset at which a query starts.
                (position.Handled, position.SetBy) = (order.Offset == 0 ? 0 : int.MaxValue, order.Id);
                Put(new(order.Name, order.Journal), position, writes);
                break;
            case ProjectionRelease:
                Put(Released, new() { ReleasedIn = state.History }, writes);
                break;
        }
    }

    static ProjectionKey KeyOf(Row row)
    {
        var (name, journal) = Keys.Decode<(string, string)>(row.Key);
        return new ProjectionKey(name, journal);
    }

    static ProjectionPosition PositionIn(Row row) => Parser<ProjectionPosition>.Read(row.Value.Span);
}

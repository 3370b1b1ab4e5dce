using Google.Protobuf;

namespace AkkaRaft.Storage;

/// <summary>An incremental snapshot of tables on disk: the rows that have changed since the last flush.</summary>
/// <param name="File">The file to write to; null if the tables have none yet.</param>
/// <param name="HeadId">The id of a new table for <paramref name="Messages"/>, higher than any before.</param>
/// <param name="Messages">The snapshot's messages that precede the tables.</param>
/// <param name="Tables">The non-empty tables, ordered by name.</param>
internal sealed record TableFlush(TableFile? File, int HeadId, IEnumerable<IMessage> Messages,
    IReadOnlyList<(TablePart Part, RowTree.Frozen Changes)> Tables)
{
    volatile TableFile? _writtenTo;

    /// <summary>The file, set after the commit. The state machine may then drop its frozen buffers.</summary>
    public TableFile? WrittenTo { get => _writtenTo; set => _writtenTo = value; }

    /// <summary>The parts of the new version; set once <see cref="Rows"/> has been enumerated.</summary>
    public ImmutableArray<TablePart> Parts { get; private set; }

    public IEnumerable<(int Table, Row Row)> Rows()
    {
        foreach (var (part, changes) in Tables)
        {
            foreach (var row in changes.Scan()) yield return (part.Id, row);
        }

        var head = new TablePart(HeadId, null);
        foreach (var message in Messages.Select(message => message.ToByteArray()))
        {
            yield return (head.Id, head.RowOf(message));
            head = head.With(message);
        }

        Parts = [head, .. Tables.Select(table => table.Part)];
    }
}

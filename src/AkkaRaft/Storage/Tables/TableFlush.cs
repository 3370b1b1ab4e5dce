using Google.Protobuf;

namespace AkkaRaft.Storage;

/// <summary>A snapshot as the changes since the last one. The machine makes it, and the store writes it.</summary>
/// <param name="File">Null if the tables have no file yet.</param>
/// <param name="HeadId">A new table for the messages, with a higher number than any before.</param>
/// <param name="Messages">All that a snapshot has before its tables.</param>
/// <param name="Tables">Those with rows, by name.</param>
internal sealed record TableFlush(TableFile? File, int HeadId, IEnumerable<IMessage> Messages,
    IReadOnlyList<(TablePart Part, RowTree.Frozen Changes)> Tables)
{
    volatile TableFile? _writtenTo;

    /// <summary>Set after the commit. The machine may then drop its frozen buffers.</summary>
    public TableFile? WrittenTo
    {
        get => _writtenTo;
        set => _writtenTo = value;
    }
}

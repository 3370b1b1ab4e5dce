using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Storage;

/// <summary>Parses a snapshot's bytes into a table file's rows: the inverse of <see cref="TableStream"/>.</summary>
internal sealed class SnapshotSplitter
{
    readonly List<TablePart> _parts = [new(1, null)];
    readonly List<(int Table, Row Row)> _rows = [];
    readonly SnapshotFrames _frames;

    // How many messages the current part has. The first part begins with two: the header, and the section counts.
    long _expected = 2;
    int _forms;
    int _tables;
    Row _previous;

    public SnapshotSplitter() => _frames = new SnapshotFrames(OnMessage);

    /// <summary>The rows that end in these bytes; valid until the next call.</summary>
    /// <exception cref="System.Runtime.Serialization.SerializationException">They are malformed.</exception>
    public IReadOnlyList<(int Table, Row Row)> Split(ReadOnlyMemory<byte> bytes)
    {
        _rows.Clear();
        _frames.Add(bytes.Span);
        return _rows;
    }

    /// <exception cref="System.Runtime.Serialization.SerializationException">It is incomplete.</exception>
    public ImmutableArray<TablePart> End() =>
        _frames.Rest.IsEmpty && _parts[^1].Count == _expected && _parts.Count == _tables + 1
            ? [.. _parts]
            : throw WireChecks.Bad("it ends too early");

    void OnMessage(ReadOnlySpan<byte> message)
    {
        var part = _parts[^1];
        if (part.Count == _expected)
        {
            var table = Parser<Proto.SavedTable>.Read(message);
            _parts.Add(new TablePart(part.Id + 1, message.ToArray()));
            (_expected, _forms, _previous) = (table.Rows, table.Forms.Count, default);
            return;
        }

        var row = part.RowOf(message);
        if (part.Header is not null) Check(row);
        else if (part.Count == 0) _tables = Parser<Proto.SnapshotHeader>.Read(message).Tables;
        else if (part.Count == 1 && Parser<Proto.SavedSessions>.Read(message) is var saved)
            _expected += saved.Sessions + saved.Sections.Sum(section => (long)section.Messages);
        _rows.Add((part.Id, row));
        _parts[^1] = part.With(message);
    }

    // The file sorts its rows, so rows in any other order would read back as different bytes.
    void Check(Row row)
    {
        if (!row.IsWellFormed || row.Form > _forms || row.IsTombstone || row.Key is [KeyRange.AboveAll, ..]
            || (_previous.Exists && row.Key.SequenceCompareTo(_previous.Key) <= 0))
            throw WireChecks.Bad("a row is malformed, or out of order");
        _previous = row;
    }
}

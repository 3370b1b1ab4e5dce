using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Changes the members that an operator's lines give, in rows that exist.</summary>
internal sealed class RowPatch(RowLineReader lines)
{
    readonly EditedTable _table = lines.Table;

    public List<Proto.EditPreview> Preview()
    {
        List<Proto.EditPreview> previews = [];
        lines.ForEach((given, line) =>
        {
            var (key, row) = Find(given);
            if (!row.Exists) throw new EditException($"There is no row with the key {KeyText.Of(key)}.");
            previews.Add(_table.Preview(key, row, _table.Decode(given, row, isPatch: true)));
            previews[^1].Line = line;
        });
        return previews;
    }

    /// <summary>Writes all rows in the running transaction, unless one has changed since its preview.</summary>
    public void Apply(IReadOnlyList<ByteString> fingerprints, KeptMembers kept)
    {
        var next = 0;
        lines.ForEach((given, line) =>
        {
            var (key, row) = Find(given);
            if (!row.Exists || _table.FingerprintOf(row) != fingerprints.ElementAtOrDefault(next++))
                throw new RequestRefusedException($"Line {line}: the row {KeyText.Of(key)} has changed since it was "
                    + "shown. Run the whole pipe again.") { Status = RowEditFormat.RowHasChanged };
            _table.Put(_table.Decode(given, row, isPatch: true), kept);
        });
    }

    // Some members of a row cannot tell its key: the selector might read one that is missing.
    (byte[] Key, Row Row) Find(GivenRow given) => given.Key is { } key ? (key, _table.Find(key)) : throw lines.NoKey();
}

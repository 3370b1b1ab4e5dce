using System.IO.Hashing;
using AkkaRaft.Storage;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Checks or stores one batch of an operator's import.</summary>
/// <remarks>
/// A row that has its value already is left alone, so an import can be repeated. One with another value may have an
/// acknowledged write, so it is replaced only on request.
/// </remarks>
internal sealed class RowImport(RowLineReader lines, Proto.LinesUse use, IndexSet indexes)
{
    readonly EditedTable _table = lines.Table;
    readonly Proto.ImportCounts _counts = new();

    /// <summary>Finds what <see cref="Apply"/> would refuse. The caller compares the claims of all batches.</summary>
    public Proto.ImportClaims Check()
    {
        var claims = new Proto.ImportClaims();
        lines.ForEach((given, line) =>
        {
            var (row, isWritten) = Judge(given);
            Claim(row.Key, index: 0);
            var all = isWritten ? _table.Table.Indexes?.All : null;
            for (var at = 0; at < all?.Count; at++)
            {
                if (UniqueKeyOf(row, all[at]) is { } key) Claim(key, at + 1);
            }

            void Claim(byte[] key, int index)
            {
                claims.Hashes.Add(XxHash3.HashToUInt64(key, seed: index));
                claims.Lines.Add(line);
            }
        });
        return claims;
    }

    /// <summary>Writes the rows in the running transaction.</summary>
    public Proto.ImportCounts Apply(KeptMembers kept)
    {
        lines.ForEach((given, _) =>
        {
            if (Judge(given) is (var row, true)) _table.Put(row, kept);
        });
        return _counts;
    }

    (EditedRow Row, bool IsWritten) Judge(GivenRow given)
    {
        var stored = given.Key is null ? default : _table.Find(given.Key);
        var row = _table.Decode(given, stored);
        // Only now is its key known, and with it the stored members that this build lacks.
        if (given.Key is null && (stored = _table.Find(row.Key)).Exists) row = _table.Decode(given, stored);

        if (!stored.Exists)
        {
            _counts.Added++;
            return (row, true);
        }

        if (_table.Holds(stored, row))
        {
            _counts.Unchanged++;
            return (row, false);
        }

        if (use == Proto.LinesUse.Keep) _counts.Kept++;
        else if (use == Proto.LinesUse.Replace) _counts.Replaced++;
        else throw new EditException($"The row {KeyText.Of(row.Key)} exists, and has another value. To leave such rows "
            + "as they are, add --existing keep. To overwrite them, add --existing replace.");
        return (row, use == Proto.LinesUse.Replace);
    }

    /// <returns>Null unless the index is unique, and the row has a key in it that others could share.</returns>
    byte[]? UniqueKeyOf(EditedRow row, IndexDefinition index)
    {
        var key = indexes.Keys.Single(index, row.Value);
        if (indexes.Keys.Rejections is [var (_, rejection), ..])
            throw new EditException($"The row cannot be in {index}: {UserErrors.MessageOf(rejection.InnerException!)}");
        if (!index.IsUnique || key.IsEmpty || KeyEncoding.HasNull(key)) return null;

        byte[] own = [.. key];
        foreach (var entry in index.Entries.Rows.Seek(KeyRange.Of(own)))
        {
            if (!IndexDefinition.RowKeyOf(entry).SequenceEqual(row.Key) && !indexes.Due.IsOfDueRow(index, entry))
                throw new EditException($"The row {KeyText.Of(IndexDefinition.RowKeyOf(entry))} already has "
                    + $"{KeyText.Of(own)} as its \"{index.Name}\".");
        }

        return own;
    }
}

using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>
/// Looks up keys in one table of a file. While they ascend, as in a migration or an expiry, it follows them with a
/// scan, because the next row of a scan costs much less than a lookup. Thread-safe.
/// </summary>
/// <remarks>It may hold rows that it has read ahead, so it must be replaced when a flush ends.</remarks>
internal sealed class FileLookups(TableFile file, int table)
{
    /// <summary>Random keys almost never ascend this many times in a row.</summary>
    const int AscentsBeforeScan = 8;

    /// <summary>A key that is further ahead is cheaper to look up.</summary>
    const int MostSkippedRows = 3;

    readonly Lock _gate = new();

    // No row lies between the last key and the scan's current row.
    IEnumerator<Row>? _scan;
    byte[] _lastKey = [];
    int _ascents;

    /// <returns>The key's row, or the default.</returns>
    public Row Find(ReadOnlySpan<byte> key)
    {
        lock (_gate)
        {
            // It is put back only after a success, because a scan that has thrown would seem to have ended.
            var scan = _scan;
            _scan = null;
            _ascents = key.SequenceCompareTo(_lastKey) > 0 ? Math.Min(_ascents + 1, AscentsBeforeScan) : 0;
            if (_lastKey.Length != key.Length) _lastKey = new byte[key.Length];
            key.CopyTo(_lastKey);
            if (_ascents < AscentsBeforeScan) return file.Find(table, key);

            scan ??= Begin(key);
            if (scan is null || !Reaches(scan, key))
            {
                _ascents = 0;
                return file.Find(table, key);
            }

            _scan = scan;
            return scan.Current.Key.SequenceEqual(key) ? scan.Current : default;
        }
    }

    IEnumerator<Row>? Begin(ReadOnlySpan<byte> key)
    {
        var scan = file.Scan(table, KeyRange.All with { From = [.. key] }).GetEnumerator();
        return scan.MoveNext() ? scan : null;
    }

    /// <summary>Advances a scan to the key or the next higher one, if that is near.</summary>
    static bool Reaches(IEnumerator<Row> scan, ReadOnlySpan<byte> key)
    {
        for (var steps = 0; scan.Current.Key.SequenceCompareTo(key) < 0; steps++)
        {
            if (steps > MostSkippedRows || !scan.MoveNext()) return false;
        }

        return true;
    }
}

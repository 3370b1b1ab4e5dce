using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>The keys that were put into a table since some moment, so that a check need not read the others.</summary>
internal sealed class RecentKeys
{
    /// <summary>Beyond this many bytes of keys, their memory is not worth the saved time.</summary>
    const int MaxBytes = 2 * 1024 * 1024;

    RowTree? _keys = new();

    /// <summary>False once it has stopped recording.</summary>
    public bool IsComplete => _keys is not null;

    public void Add(ReadOnlySpan<byte> key)
    {
        if (_keys is null) return;
        _keys.Put(Row.Of(key, Row.NoValue, []));
        if (_keys.Bytes > MaxBytes) Stop();
    }

    public void Stop() => _keys = null;

    /// <summary>The rows that these keys have now.</summary>
    public IEnumerable<Row> RowsIn(TableRows rows) =>
        _keys!.Peek().Scan().Select(written => rows.Find(written.Key)).Where(row => row.Exists);
}

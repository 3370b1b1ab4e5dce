using System.Buffers.Binary;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The two hidden tables of idempotency keys: what is known of each key, and an index by expiry. They are ordinary
/// tables, so staging, rollback, snapshots, flushes, backups and state checks include them. Only a leader's evaluation
/// reads them, and its writes join the command's transaction.
/// </summary>
internal sealed class KeyTables(TableStore store)
{
    const string Keys = "~idempotency-keys";
    const string ByExpiry = "~idempotency-expiry";

    static readonly KeyType KeyOfKeys = new(typeof(Guid));
    static readonly KeyType KeyOfExpiry = new(typeof((long, Guid)));

    readonly StoredTable _keys = store.Named(Keys, KeyOfKeys.Shape);
    readonly StoredTable _byExpiry = store.Named(ByExpiry, KeyOfExpiry.Shape);

    public long Bytes => _keys.Rows.Bytes + _byExpiry.Rows.Bytes;

    /// <summary>The writes since the owner last emptied this list. They are in the tables and the undo log.</summary>
    public List<StateWrite> Writes { get; } = [];

    public static void Declare(TableStore store)
    {
        store.Declare(Keys, KeyOfKeys, typeof(ReadOnlyMemory<byte>), initial: null);
        store.Declare(ByExpiry, KeyOfExpiry, typeof(ReadOnlyMemory<byte>), initial: null);
    }

    /// <summary>The key's row, even if it has expired; null if there is none.</summary>
    public Proto.StoredKey? Find(UInt128 key) => _keys.Rows.Find(KeyOfKeys.Encode(IdOf(key))) is { Exists: true } row
        ? Parser<Proto.StoredKey>.Read(row.Value.Span)
        : null;

    /// <summary>Adds a key, or replaces one that has expired.</summary>
    public void Put(UInt128 key, Proto.StoredKey stored)
    {
        var id = IdOf(key);
        if (Find(key) is { } old) Remove(_byExpiry, KeyOfExpiry.Encode((old.Expires, id)));
        Put(_keys, KeyOfKeys.Encode(id), stored.ToByteArray());
        Put(_byExpiry, KeyOfExpiry.Encode((stored.Expires, id)), []);
    }

    /// <summary>Removes expired keys, oldest first, while the caller wants more.</summary>
    /// <param name="now">The group clock.</param>
    /// <param name="wantsMore">Gets the number of keys removed so far.</param>
    /// <returns>Whether no expired key is left.</returns>
    public bool Evict(TimeSpan now, Func<int, bool> wantsMore)
    {
        var removed = 0;
        foreach (var row in _byExpiry.Rows.Scan(KeyRange.All))
        {
            var (expires, id) = ((long, Guid))KeyOfExpiry.Decode(row.Key);
            if (expires > now.Ticks) break;
            if (!wantsMore(removed++)) return false;
            Remove(_byExpiry, row.Key);
            Remove(_keys, KeyOfKeys.Encode(id));
        }

        return true;
    }

    static Guid IdOf(UInt128 key)
    {
        Span<byte> bytes = stackalloc byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, key);
        return new Guid(bytes, bigEndian: true);
    }

    void Put(StoredTable table, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        Write(new StateWrite(Proto.WriteKind.Put, table.RowOf(key, ValueForm.Bytes, value)) { Table = table });

    void Remove(StoredTable table, ReadOnlySpan<byte> key) =>
        Write(new StateWrite(Proto.WriteKind.Remove, table.RowOf(key, null)) { Table = table });

    void Write(StateWrite write)
    {
        write.ApplyToTable(store.Undo);
        Writes.Add(write);
    }
}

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
/// <remarks>
/// From format 7 on a key has the time of its command, so the leader's present retention decides when it expires. A
/// legacy key, of format 6, has only the time at which it expires. Its age is unknown, but it is older than any entry
/// of format 7. So the time of one such entry is stored, and legacy keys expire one retention after that at the latest.
/// </remarks>
internal sealed class IdempotencyTables(TableStore store)
{
    public const string Keys = "~idempotency-keys";

    const string ByExpiry = "~idempotency-expiry";

    /// <summary>The bytes of keys that one transaction of a purge reads. Commands wait meanwhile.</summary>
    const int PurgedAtOnce = 48 * 1024;

    static readonly KeyType KeyOfKeys = new(typeof(Guid));
    static readonly KeyType KeyOfExpiry = new(typeof((long, Guid)));

    // Each kind of key has its own range of the index, in which it expires in order: see PositionOf.
    static readonly byte[] FirstLegacy = [.. KeyOfExpiry.Encode((0L, Guid.Empty))];
    static readonly KeyRange Dated = KeyRange.All with { To = FirstLegacy };
    static readonly KeyRange Legacy = KeyRange.All with { From = FirstLegacy };

    /// <summary>The row with the time before which all legacy keys were stored. It is not in the index.</summary>
    static readonly UInt128 LegacyEnd = UInt128.MaxValue;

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

    /// <summary>The owner's live row for a key, if there is one, and the digest under which the row belongs.</summary>
    /// <remarks>
    /// The first owner of a key gets the key's own digest, where a client that names no owner looks. Each further
    /// owner gets a digest that is derived from both.
    /// </remarks>
    public (UInt128 Digest, Proto.IdempotencyRecord? Known) FindLive(UInt128 key, ulong owner, TimeSpan now,
        TimeSpan retention)
    {
        var derived = key ^ owner;
        if (owner != KeyOwners.Unknown && Live(derived) is { } own) return (derived, own);
        var first = Live(key);
        return first is null || KeyOwners.Match(first.Owner, owner) ? (key, first) : (derived, null);

        Proto.IdempotencyRecord? Live(UInt128 digest) =>
            Find(digest) is { } stored && !HasExpired(PositionOf(stored), now, retention) ? stored : null;
    }

    /// <summary>Adds a key with the time of its command, or replaces one that has expired.</summary>
    /// <returns>The bytes that the key takes.</returns>
    public long Put(UInt128 key, Proto.IdempotencyRecord stored, TimeSpan now)
    {
        var id = IdOf(key);
        stored.StoredAt = now.Ticks;
        if (Find(key) is { } old) Remove(PositionOf(old), id);
        var before = Bytes;
        Put(_keys, KeyOfKeys.Encode(id), stored.ToByteArray());
        Put(_byExpiry, KeyOfExpiry.Encode((PositionOf(stored), id)), []);
        return Bytes - before;
    }

    /// <summary>Removes expired keys, oldest first, while the caller wants more.</summary>
    /// <param name="now">The group clock.</param>
    /// <param name="retention">The leader's setting.</param>
    /// <param name="wantsMore">Gets the number of keys removed so far.</param>
    /// <returns>Whether no expired key is left.</returns>
    public bool Evict(TimeSpan now, TimeSpan retention, Func<int, bool> wantsMore)
    {
        var removed = 0;
        return EvictIn(Legacy) && EvictIn(Dated);

        bool EvictIn(KeyRange range)
        {
            foreach (var row in _byExpiry.Rows.Scan(range))
            {
                var (position, id) = ((long, Guid))KeyOfExpiry.Decode(row.Key);
                if (position >= 0 && Find(LegacyEnd) is null)
                    Put(_keys, KeyOfKeys.Encode(IdOf(LegacyEnd)),
                        new Proto.IdempotencyRecord { StoredAt = now.Ticks }.ToByteArray());
                if (!HasExpired(position, now, retention)) break;
                if (!wantsMore(removed++)) return false;
                Remove(position, id);
            }

            return true;
        }
    }

    /// <summary>Drops the results of some keys. The keys stay, so that no repeat runs again.</summary>
    /// <returns>The row key from which to continue; null after the last one.</returns>
    public byte[]? DropResults(Proto.ResultsPurge purge)
    {
        var bytes = 0;
        foreach (var row in _keys.Rows.Scan(KeyRange.All with { From = [.. purge.From] }))
        {
            if (bytes >= PurgedAtOnce) return [.. row.Key];
            bytes += row.Bytes.Length;
            var stored = Parser<Proto.IdempotencyRecord>.Read(row.Value.Span);
            if (stored.Result is null || stored.Index > purge.Through) continue;
            stored.Result = null;
            stored.IsResultDropped = true;
            Put(_keys, row.Key, stored.ToByteArray());
        }

        return null;
    }

    // A legacy key is indexed by its expiry, which is positive; any other by its command's time, shifted below zero.
    static long PositionOf(Proto.IdempotencyRecord key) => key.Expires > 0 ? key.Expires : long.MinValue + key.StoredAt;

    bool HasExpired(long position, TimeSpan now, TimeSpan retention) => position < 0
        ? now.Ticks - (position - long.MinValue) >= retention.Ticks
        : now.Ticks >= position || now.Ticks - Find(LegacyEnd)?.StoredAt >= retention.Ticks;

    Proto.IdempotencyRecord? Find(UInt128 key) => _keys.Rows.Find(KeyOfKeys.Encode(IdOf(key))) is { Exists: true } row
        ? Parser<Proto.IdempotencyRecord>.Read(row.Value.Span)
        : null;

    void Remove(long position, Guid id)
    {
        Remove(_byExpiry, KeyOfExpiry.Encode((position, id)));
        Remove(_keys, KeyOfKeys.Encode(id));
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

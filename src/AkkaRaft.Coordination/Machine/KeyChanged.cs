using System.Buffers.Binary;

namespace AkkaRaft.Coordination.Machine;

/// <summary>
/// A change in the feed of keys: a byte of flags, the revision in 8 bytes, the key's length in 2, the key in UTF-8, and
/// the key's new row, which is empty after a delete. A change is limited to 64 KiB, so a large row takes several.
/// </summary>
internal readonly struct KeyChanged(byte[] bytes)
{
    const int RowBytesPerChange = 60 * 1024;
    const int LengthAt = 1 + sizeof(long);
    const int KeyAt = LengthAt + sizeof(ushort);
    const byte ContinuesFlag = 1;
    const byte EndsRevisionFlag = 2;

    /// <summary>Whether another part of the row follows.</summary>
    public bool Continues => bytes[0] == ContinuesFlag;

    /// <summary>Whether this is the last change of its command.</summary>
    public bool EndsRevision => bytes[0] == EndsRevisionFlag;

    public long Revision => BinaryPrimitives.ReadInt64LittleEndian(bytes.AsSpan(1));

    public string Key => Encoding.UTF8.GetString(bytes, KeyAt, KeyBytes);

    public ReadOnlySpan<byte> Part => bytes.AsSpan(KeyAt + KeyBytes);

    int KeyBytes => BinaryPrimitives.ReadUInt16LittleEndian(bytes.AsSpan(LengthAt));

    public static void Publish(ChangeFeed<byte[]> feed, string key, ReadOnlySpan<byte> row, long revision, bool isLast)
    {
        var keyBytes = Encoding.UTF8.GetByteCount(key);
        do
        {
            var part = row[..Math.Min(row.Length, RowBytesPerChange)];
            row = row[part.Length..];
            var change = new byte[KeyAt + keyBytes + part.Length];
            if (!row.IsEmpty) change[0] = ContinuesFlag;
            else if (isLast) change[0] = EndsRevisionFlag;
            BinaryPrimitives.WriteInt64LittleEndian(change.AsSpan(1), revision);
            BinaryPrimitives.WriteUInt16LittleEndian(change.AsSpan(LengthAt), (ushort)keyBytes);
            Encoding.UTF8.GetBytes(key, change.AsSpan(KeyAt));
            part.CopyTo(change.AsSpan(KeyAt + keyBytes));
            feed.Publish(change);
        }
        while (!row.IsEmpty);
    }
}

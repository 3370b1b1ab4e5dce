using System.Buffers.Binary;
using System.IO.Hashing;
using System.Security.Cryptography;
using AkkaRaft.Serialization;
using Google.Protobuf;

namespace AkkaRaft.Backups;

/// <summary>
/// The layout of a backup file, little-endian: 16 bytes of magic, 4 of header length, the header, 8 of xxHash 64 over
/// all that, the content, and a SHA-256 over everything before it. It never changes: the version is in the header.
/// </summary>
internal static class BackupFormat
{
    public const int LengthBytes = sizeof(int);
    public const int HeaderHashBytes = sizeof(ulong);
    public const int DigestBytes = SHA256.HashSizeInBytes;

    /// <summary>More than twice what a configuration of 64 members needs.</summary>
    public const int MaxHeaderBytes = 64 * 1024;

    public static ReadOnlySpan<byte> Magic => "AkkaRaft backup\n"u8;

    public static byte[] Prefix(BackupHeader header)
    {
        var message = header.Write();
        var length = message.CalculateSize();
        if (length > MaxHeaderBytes) throw WireChecks.Bad($"its header has {length} bytes");
        var bytes = new byte[Magic.Length + LengthBytes + length + HeaderHashBytes];
        Magic.CopyTo(bytes);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(Magic.Length), length);
        message.WriteTo(bytes.AsSpan(Magic.Length + LengthBytes, length));
        BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(bytes.Length - HeaderHashBytes),
            XxHash64.HashToUInt64(bytes.AsSpan(0, bytes.Length - HeaderHashBytes)));
        return bytes;
    }
}

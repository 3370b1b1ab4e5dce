using System.IO.Hashing;

namespace AkkaRaft.Persistence.Formats;

/// <summary>Validates and hashes persistence ids and tags.</summary>
internal static class Names
{
    const int MaxBytes = 1024;

    /// <summary>Rejects a name that cannot be a table key: it would fail other actors' writes in its batch.</summary>
    public static string Checked(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        return ByteWriter.Utf8.GetByteCount(name) is var bytes and > MaxBytes
            ? throw new ArgumentException($"The persistence id or tag \"{name[..40]}...\" has {bytes} bytes in UTF-8. "
                + $"Nothing was sent. Use at most {MaxBytes}.")
            : name;
    }

    /// <summary>A hash that is the same in every process.</summary>
    public static uint Hash(string name)
    {
        var maxBytes = Encoding.UTF8.GetMaxByteCount(name.Length);
        var bytes = maxBytes <= 256 ? stackalloc byte[maxBytes] : new byte[maxBytes];
        return (uint)XxHash3.HashToUInt64(bytes[..Encoding.UTF8.GetBytes(name, bytes)]);
    }
}

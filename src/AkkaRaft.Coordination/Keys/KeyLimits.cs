using System.Buffers;
using System.Security.Cryptography;
using System.Text.Unicode;
using static AkkaRaft.Coordination.KeyValueStore;

namespace AkkaRaft.Coordination;

/// <summary>The limits of keys, names and values. Clients check them before they send anything.</summary>
internal static class KeyLimits
{
    public const int MaxReadBytes = 32 * 1024;
    public const int MaxOperations = 128;
    public const long DefaultQuota = 256 * 1024 * 1024;

    /// <summary>Charged per entry, so that many tiny keys also fill the quota.</summary>
    const int EntryOverhead = 128;

    static readonly UTF8Encoding Strict = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    public static long SizeOf(string key, int valueBytes) => EntryOverhead + Strict.GetByteCount(key) + valueBytes;

    /// <summary>Checks a key, a name, or with <paramref name="mayBeEmpty"/> a prefix or a bound.</summary>
    public static string Checked(string text, bool mayBeEmpty = false,
        [System.Runtime.CompilerServices.CallerArgumentExpression(nameof(text))] string name = "")
    {
        ArgumentNullException.ThrowIfNull(text, name);
        if (!mayBeEmpty) ArgumentException.ThrowIfNullOrEmpty(text, name);
        return Strict.GetByteCount(text) is var bytes && bytes <= MaxKeyBytes ? text : throw new ArgumentException(
            $"The {name} has {bytes} bytes in UTF-8, and may have {MaxKeyBytes}. Use a shorter one.", name);
    }

    /// <summary>Hashes an invalid lock name. All releases must agree, or they would take different locks.</summary>
    public static string ValidOrHashed(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name.Length > 0 && Utf8.FromUtf16(name, stackalloc byte[MaxKeyBytes], out _, out _,
            replaceInvalidSequences: false) == OperationStatus.Done) return name;
        // An encoder would turn all unpaired surrogates into the same bytes.
        byte[] units = [.. name.SelectMany(unit => new[] { (byte)unit, (byte)(unit >> 8) })];
        return $"sha256:{Convert.ToHexStringLower(SHA256.HashData(units))}";
    }

    public static ReadOnlySpan<byte> Checked(ReadOnlySpan<byte> value) => value.Length <= MaxValueBytes ? value
        : throw new ArgumentException($"The value has {value.Length} bytes, and may have {MaxValueBytes}. Store it "
            + "elsewhere, and keep a reference to it here.", nameof(value));

    public static byte[] BytesOf(string value) =>
        Strict.GetBytes(value ?? throw new ArgumentNullException(nameof(value)));
}

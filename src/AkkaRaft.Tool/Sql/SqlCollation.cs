using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using SQLitePCL;

namespace AkkaRaft.Tool;

/// <summary>Compares times and Guids by their values, however they are spelled, and other text as it is.</summary>
internal static unsafe partial class SqlCollation
{
    public const string Name = "by_value";

    const int DateLength = 10;
    const int SecondsLength = 19;

    /// <returns>SQLite's result code.</returns>
    public static int AddTo(sqlite3 database) =>
        Create(database.DangerousGetHandle(), Name, raw.SQLITE_UTF8, 0, &OnCompare);

    /// <summary>Whether the text begins like a stored <see cref="DateTime"/> or <see cref="DateTimeOffset"/>.</summary>
    public static bool LooksLikeTime(ReadOnlySpan<byte> text) =>
        text.Length >= SecondsLength && LooksLikeDate(text) && text[13] == ':' && text[16] == ':';

    static bool LooksLikeDate(ReadOnlySpan<byte> text) => text is [_, _, _, _, (byte)'-', _, _, (byte)'-', _, _, ..]
        && (text.Length == DateLength || text[DateLength] is (byte)'T' or (byte)' ');

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    static int OnCompare(nint data, int leftLength, byte* leftBytes, int rightLength, byte* rightBytes) =>
        Normalized(new(leftBytes, leftLength)).SequenceCompareTo(Normalized(new(rightBytes, rightLength)));

    // A query may write a time in any format, and the times of a group without a schema keep their stored form.
    static ReadOnlySpan<byte> Normalized(ReadOnlySpan<byte> text)
    {
        if (text is [_, _, _, _, _, _, _, _, (byte)'-', ..] && text.ContainsAnyInRange((byte)'A', (byte)'F')
            && Guid.TryParseExact(Encoding.UTF8.GetString(text), "D", out var guid))
            return Encoding.UTF8.GetBytes(guid.ToString());
        return LooksLikeDate(text) && !IsInUtc(text) && DateTimeOffset.TryParse(
            Encoding.UTF8.GetString(text), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at)
            ? Encoding.UTF8.GetBytes(SqlTimes.TextOf(at.UtcDateTime))
            : text;
    }

    // Whether it is written as SqlTimes does, whose fractions have no trailing zeros.
    static bool IsInUtc(ReadOnlySpan<byte> text) => LooksLikeTime(text) && text[DateLength] == ' '
        && Ascii.Equals(text[^SqlTimes.Utc.Length..], SqlTimes.Utc)
        && (text.Length == SecondsLength + SqlTimes.Utc.Length
            || text[^(SqlTimes.Utc.Length + 1)] is > (byte)'0' and <= (byte)'9');

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_create_collation",
        StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Create(nint database, string name, int encoding, nint data,
        delegate* unmanaged[Cdecl]<nint, int, byte*, int, byte*, int> compare);
}

using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using SQLitePCL;

namespace AkkaRaft.Tool;

/// <summary>Compares times and Guids by their values, however they are spelled, and other text as it is.</summary>
internal static unsafe partial class SqlCollation
{
    /// <summary>A total order, as sorting and the indexes for tests of equality need it.</summary>
    public const string Name = "by_value";

    /// <summary>For ranges. Unless both sides are times, or both are Guids, it compares them as they are.</summary>
    public const string IfAlike = "by_value_if_alike";

    const int DateLength = 10;
    const int SecondsLength = 19;

    enum Kind
    {
        Text,
        Time,
        Guid,
    }

    /// <returns>SQLite's result code.</returns>
    public static int AddTo(sqlite3 database)
    {
        var code = Create(database.DangerousGetHandle(), Name, raw.SQLITE_UTF8, 0, &OnCompare);
        return code != raw.SQLITE_OK ? code
            : Create(database.DangerousGetHandle(), IfAlike, raw.SQLITE_UTF8, 0, &OnCompareIfAlike);
    }

    /// <summary>Whether the text begins like a stored <see cref="DateTime"/> or <see cref="DateTimeOffset"/>.</summary>
    public static bool LooksLikeTime(ReadOnlySpan<byte> text) =>
        text.Length >= SecondsLength && LooksLikeDate(text) && text[13] == ':' && text[16] == ':';

    static bool LooksLikeDate(ReadOnlySpan<byte> text) => text is [_, _, _, _, (byte)'-', _, _, (byte)'-', _, _, ..]
        && (text.Length == DateLength || text[DateLength] is (byte)'T' or (byte)' ');

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    static int OnCompare(nint data, int leftLength, byte* leftBytes, int rightLength, byte* rightBytes) =>
        Normalized(new(leftBytes, leftLength), out _)
            .SequenceCompareTo(Normalized(new(rightBytes, rightLength), out _));

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    static int OnCompareIfAlike(nint data, int leftLength, byte* leftBytes, int rightLength, byte* rightBytes)
    {
        ReadOnlySpan<byte> left = new(leftBytes, leftLength), right = new(rightBytes, rightLength);
        var byValue = Normalized(left, out var leftKind).SequenceCompareTo(Normalized(right, out var rightKind));
        return leftKind == rightKind ? byValue : left.SequenceCompareTo(right);
    }

    // A query may write a time in any format, and the times of a group without a schema keep their stored form.
    static ReadOnlySpan<byte> Normalized(ReadOnlySpan<byte> text, out Kind kind)
    {
        if (Utf8Parser.TryParse(text, out Guid guid, out var length, 'D') && length == text.Length)
        {
            kind = Kind.Guid;
            return text.ContainsAnyInRange((byte)'A', (byte)'F') ? Encoding.UTF8.GetBytes(guid.ToString()) : text;
        }

        kind = Kind.Time;
        if (IsInUtc(text)) return text;
        if (LooksLikeDate(text) && DateTimeOffset.TryParse(
            Encoding.UTF8.GetString(text), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at))
            return Encoding.UTF8.GetBytes(SqlTimes.TextOf(at.UtcDateTime));
        kind = Kind.Text;
        return text;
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

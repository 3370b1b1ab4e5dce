using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using SQLitePCL;

namespace AkkaRaft.Tool;

/// <summary>Replaces SQLite's <c>sum</c> by one that never rounds. An instance sums one group or window.</summary>
/// <remarks>It calls SQLite directly, because SQLitePCLRaw cannot define window functions.</remarks>
internal sealed unsafe partial class ExactSum
{
    ExactNumber _total;
    long _values;
    long _fractions;
    long _positiveInfinities;
    long _negativeInfinities;

    /// <param name="database">The connection.</param>
    /// <param name="longNumbers">The handle of a <see cref="LongNumbers"/>, which must outlive the connection.</param>
    /// <returns>SQLite's result code.</returns>
    public static int AddTo(sqlite3 database, GCHandle longNumbers) =>
        CreateWindowFunction(database.DangerousGetHandle(), "sum", 1, raw.SQLITE_UTF8, GCHandle.ToIntPtr(longNumbers),
            &OnStep, &OnFinal, &OnValue, &OnInverse, 0);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    static void OnStep(nint context, int count, nint* values) => Of(context)?.Add(context, values[0], 1);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    static void OnInverse(nint context, int count, nint* values) => Of(context)?.Add(context, values[0], -1);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    static void OnValue(nint context) => Of(context)?.Return(context);

    [UnmanagedCallersOnly(CallConvs = [typeof(CallConvCdecl)])]
    static void OnFinal(nint context)
    {
        if (Of(context) is not { } sum) return;
        sum.Return(context);
        GCHandle.FromIntPtr(*AggregateContext(context, sizeof(nint))).Free();
    }

    // Null if SQLite is out of memory, which fails the query.
    static ExactSum? Of(nint context)
    {
        var handle = AggregateContext(context, sizeof(nint));
        if (handle is null) return null;
        if (*handle == 0) *handle = GCHandle.ToIntPtr(GCHandle.Alloc(new ExactSum()));
        return (ExactSum?)GCHandle.FromIntPtr(*handle).Target;
    }

    static LongNumbers LongNumbersOf(nint context) => (LongNumbers)GCHandle.FromIntPtr(UserData(context)).Target!;

    void Add(nint context, nint value, int sign)
    {
        var type = ValueType(value);
        if (type == raw.SQLITE_NULL) return;
        _values += sign;
        if (type == raw.SQLITE_INTEGER)
        {
            _total = _total.Add(new ExactNumber(ValueInt64(value), 0), sign);
            return;
        }

        _fractions += sign;
        var exact = type == raw.SQLITE_TEXT ? ExactNumber.Parse(new(ValueText(value), ValueBytes(value))) : null;
        var number = exact is null ? ValueDouble(value) : 0;
        if (double.IsPositiveInfinity(number)) _positiveInfinities += sign;
        else if (double.IsNegativeInfinity(number)) _negativeInfinities += sign;
        else _total = _total.Add(exact ?? LongNumbersOf(context).Find(number) ?? ExactNumber.Of(number), sign);
    }

    // The result is null unless it is set.
    void Return(nint context)
    {
        if (_values == 0 || (_positiveInfinities > 0 && _negativeInfinities > 0)) return;
        if (_positiveInfinities + _negativeInfinities > 0)
            ResultDouble(context, _positiveInfinities > 0 ? double.PositiveInfinity : double.NegativeInfinity);
        else if (_fractions == 0 && long.TryParse(_total.ToString(), CultureInfo.InvariantCulture, out var integer))
            ResultInt64(context, integer);
        else ResultDouble(context, LongNumbersOf(context).NumberFor(_total));
    }

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_create_window_function",
        StringMarshalling = StringMarshalling.Utf8)]
    private static partial int CreateWindowFunction(nint database, string name, int arguments, int encoding, nint data,
        delegate* unmanaged[Cdecl]<nint, int, nint*, void> step, delegate* unmanaged[Cdecl]<nint, void> final,
        delegate* unmanaged[Cdecl]<nint, void> value, delegate* unmanaged[Cdecl]<nint, int, nint*, void> inverse,
        nint destroy);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_aggregate_context")]
    private static partial nint* AggregateContext(nint context, int bytes);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_user_data")]
    private static partial nint UserData(nint context);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_value_type")]
    private static partial int ValueType(nint value);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_value_int64")]
    private static partial long ValueInt64(nint value);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_value_double")]
    private static partial double ValueDouble(nint value);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_value_text")]
    private static partial byte* ValueText(nint value);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_value_bytes")]
    private static partial int ValueBytes(nint value);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_result_int64")]
    private static partial void ResultInt64(nint context, long value);

    [LibraryImport(SqlDatabase.Library, EntryPoint = "sqlite3_result_double")]
    private static partial void ResultDouble(nint context, double value);
}

using System.Runtime.InteropServices;
using SQLitePCL;

namespace AkkaRaft.Storage;

/// <summary>Access to a connection's open files. Each is a sqlite3_file, which points to a table of methods.</summary>
/// <remarks>
/// Never open these files in another way: on POSIX, closing any descriptor of a file drops all the locks that the
/// process holds on it, including SQLite's.
/// </remarks>
internal static class SqliteFiles
{
    // The positions of members in sqlite3_io_methods, in pointers.
    public const int Read = 2;
    public const int Write = 3;
    public const int Truncate = 4;
    public const int Sync = 5;
    public const int Size = 6;
    public const int Features = 12;

    const int Version = 3;
    const int MethodsLength = 19;

    const int FilePointer = 7;
    const int JournalPointer = 28;
    const int ReserveBytes = 38;

    static readonly Lazy<FileControl> Control = new(() =>
        NativeLibrary.TryLoad(raw.GetNativeLibraryName(), typeof(raw).Assembly, null, out var library)
        && NativeLibrary.TryGetExport(library, "sqlite3_file_control", out var function)
            ? Marshal.GetDelegateForFunctionPointer<FileControl>(function)
            : throw Unsupported());

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int Transfer(nint file, ref byte buffer, int length, long offset);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int Synchronize(nint file, int flags);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int Resize(nint file, long size);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    public delegate int Measure(nint file, out long size);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    delegate int FileControl(nint connection, nint schema, int operation, ref byte argument);

    /// <exception cref="NotSupportedException">The loaded SQLite does not export what this needs.</exception>
    public static void RequireSupport() => _ = Control.Value;

    public static nint DatabaseOf(sqlite3 connection) => Call<nint>(connection, FilePointer, 0);

    /// <summary>The WAL, which is open from the connection's first transaction on.</summary>
    public static nint WalOf(sqlite3 connection) => Call<nint>(connection, JournalPointer, 0);

    /// <summary>Keeps the last bytes of each page free. Call it before the connection's first statement.</summary>
    public static void Reserve(sqlite3 connection, int bytes) => Call(connection, ReserveBytes, bytes);

    public static T Method<T>(nint methods, int position) where T : Delegate =>
        Marshal.GetDelegateForFunctionPointer<T>(Marshal.ReadIntPtr(methods, position * nint.Size));

    /// <summary>Copies a table of methods. The copy is never freed, because files use it until they close.</summary>
    public static nint Copy(nint methods)
    {
        if (Marshal.ReadInt32(methods) < Version) throw Unsupported();
        var (members, copy) = (new nint[MethodsLength], Marshal.AllocHGlobal(MethodsLength * nint.Size));
        Marshal.Copy(methods, members, 0, MethodsLength);
        Marshal.Copy(members, 0, copy, MethodsLength);
        Marshal.WriteInt32(copy, Version);
        return copy;
    }

    /// <summary>Replaces a method in a copy. The caller must keep the delegate alive.</summary>
    public static void Replace<T>(nint copy, int position, T method) where T : Delegate =>
        Marshal.WriteIntPtr(copy, position * nint.Size, Marshal.GetFunctionPointerForDelegate(method));

    static T Call<T>(sqlite3 connection, int operation, T argument) where T : struct =>
        Control.Value(connection.DangerousGetHandle(), 0, operation,
            ref MemoryMarshal.AsBytes(new Span<T>(ref argument))[0]) == raw.SQLITE_OK ? argument : throw Unsupported();

    static NotSupportedException Unsupported() => new($"SQLite {raw.sqlite3_libversion().utf8_to_string()} of "
        + $"{raw.GetNativeLibraryName()} cannot keep checksums of pages. Use the SQLite that AkkaRaft brings, or "
        + "akka.raft.table-store = memory.");
}

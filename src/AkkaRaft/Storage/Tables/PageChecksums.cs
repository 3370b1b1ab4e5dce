using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.IO.Hashing;
using System.Runtime.InteropServices;
using SQLitePCL;

namespace AkkaRaft.Storage;

/// <summary>Gives each page of a SQLite file a checksum, by wrapping the reads and writes of a connection.</summary>
/// <remarks>
/// <para>A row's checksum does not cover the index that leads to it. One flipped bit there would hide the row, and a
/// leader would confirm a command that its peers, which see the row, refuse. SQLite's own extension for this, cksumvfs,
/// is not in its .NET packages.</para>
/// <para>The checksum is in the page's last 8 bytes, which SQLite is told to reserve. In memory, and so in the
/// WAL, they are zero, and zero is accepted. Otherwise any other program that opened the file after a crash would make
/// it look corrupt, by moving the WAL's pages into it.</para>
/// </remarks>
internal sealed class PageChecksums
{
    public const int PageBytes = 8192;

    /// <summary>SQLITE_IOERR_DATA.</summary>
    public const int Mismatch = raw.SQLITE_IOERR | (32 << 8);

    const int FilePointer = 7;
    const int ReserveBytes = 38;

    // The size of sqlite3_io_methods (version 3) and the offsets of its members, in pointers.
    const int MethodsLength = 19;
    const int ReadOffset = 2;
    const int WriteOffset = 3;
    const int FeaturesOffset = 12;

    /// <summary>With this flag, SQLite would read long values in partial pages, which cannot be verified.</summary>
    const int SubpageReads = 0x8000;

    // Keyed by SQLite's own method table, a constant. Never freed: native code calls them until the process ends.
    static readonly ConcurrentDictionary<nint, PageChecksums> Wrappers = new();

    static readonly Lazy<FileControl> Control = new(() =>
        NativeLibrary.TryLoad(raw.GetNativeLibraryName(), typeof(raw).Assembly, null, out var library)
        && NativeLibrary.TryGetExport(library, "sqlite3_file_control", out var function)
            ? Marshal.GetDelegateForFunctionPointer<FileControl>(function)
            : throw Unsupported());

    readonly nint _methods = Marshal.AllocHGlobal(MethodsLength * nint.Size);
    readonly (Transfer Read, Transfer Write) _inner;
    readonly (Transfer Read, Transfer Write, Features Features) _outer;

    PageChecksums(nint inner)
    {
        if (Marshal.ReadInt32(inner) < 3) throw Unsupported();
        var methods = new nint[MethodsLength];
        Marshal.Copy(inner, methods, 0, MethodsLength);
        _inner = (Marshal.GetDelegateForFunctionPointer<Transfer>(methods[ReadOffset]),
            Marshal.GetDelegateForFunctionPointer<Transfer>(methods[WriteOffset]));
        var features = Marshal.GetDelegateForFunctionPointer<Features>(methods[FeaturesOffset]);
        _outer = (Read, Write, file => features(file) & ~SubpageReads);
        methods[FeaturesOffset] = Marshal.GetFunctionPointerForDelegate(_outer.Features);
        methods[ReadOffset] = Marshal.GetFunctionPointerForDelegate(_outer.Read);
        methods[WriteOffset] = Marshal.GetFunctionPointerForDelegate(_outer.Write);
        Marshal.Copy(methods, 0, _methods, MethodsLength);
        Marshal.WriteInt32(_methods, 3);
    }

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    delegate int Transfer(nint file, ref byte buffer, int length, long offset);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    delegate int Features(nint file);

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    delegate int FileControl(nint connection, nint schema, int operation, ref byte argument);

    /// <exception cref="NotSupportedException">The loaded SQLite does not export what this needs.</exception>
    public static void RequireSupport() => _ = Control.Value;

    /// <summary>Call it before the connection's first statement.</summary>
    public static void AddTo(sqlite3 connection)
    {
        Call(connection, ReserveBytes, sizeof(ulong));
        var file = Call<nint>(connection, FilePointer, 0);
        Marshal.WriteIntPtr(file, Wrappers.GetOrAdd(Marshal.ReadIntPtr(file), inner => new(inner))._methods);
    }

    static T Call<T>(sqlite3 connection, int operation, T argument) where T : struct =>
        Control.Value(connection.DangerousGetHandle(), 0, operation,
            ref MemoryMarshal.AsBytes(new Span<T>(ref argument))[0]) == raw.SQLITE_OK ? argument : throw Unsupported();

    static NotSupportedException Unsupported() => new($"SQLite {raw.sqlite3_libversion().utf8_to_string()} of "
        + $"{raw.GetNativeLibraryName()} cannot keep checksums of pages. Use the SQLite that AkkaRaft brings, or "
        + "akka.raft.table-store = memory.");

    // The offset is the seed, so a page at the wrong position is detected too.
    static ulong ChecksumOf(ReadOnlySpan<byte> page, long offset) =>
        XxHash3.HashToUInt64(page[..^sizeof(ulong)], offset);

    // Detects a non-empty index page, whose cells are at its end, where the last sector was zeroed with the checksum.
    static bool HasZeroedTail(ReadOnlySpan<byte> page) =>
        page is [2 or 10, _, _, var high, var low, ..] && high + low > 0 && !page[^512..].ContainsAnyExcept((byte)0);

    // Shorter reads are of the file's header.
    int Read(nint file, ref byte buffer, int length, long offset)
    {
        var code = _inner.Read(file, ref buffer, length, offset);
        if (code != raw.SQLITE_OK || length != PageBytes || offset % PageBytes != 0) return code;
        var page = MemoryMarshal.CreateSpan(ref buffer, length);
        var stored = BinaryPrimitives.ReadUInt64LittleEndian(page[^sizeof(ulong)..]);
        page[^sizeof(ulong)..].Clear();
        return (stored == 0 ? !HasZeroedTail(page) : stored == ChecksumOf(page, offset)) ? code : Mismatch;
    }

    int Write(nint file, ref byte buffer, int length, long offset)
    {
        if (length != PageBytes) return _inner.Write(file, ref buffer, length, offset);
        var page = MemoryMarshal.CreateSpan(ref buffer, length);
        BinaryPrimitives.WriteUInt64LittleEndian(page[^sizeof(ulong)..], ChecksumOf(page, offset));
        var code = _inner.Write(file, ref buffer, length, offset);
        page[^sizeof(ulong)..].Clear();
        return code;
    }
}

using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>Linux's cache of a store's files. A virtual machine may drop idle pages even if memory is free.</summary>
internal static class PageCache
{
    const int ProtectRead = 1;
    const int MapShared = 1;

    /// <summary>Reads each file that has a page outside the cache.</summary>
    public static void Warm(IEnumerable<string> paths)
    {
        var buffer = new byte[1024 * 1024];
        foreach (var file in Open(paths).Where(file => Pages(file).Contains(false)))
        {
            for (var at = 0L; RandomAccess.Read(file, buffer, at) is > 0 and var count;) at += count;
        }
    }

    public static double CachedPercent(IEnumerable<string> paths) =>
        Open(paths).SelectMany(Pages).Select(isCached => isCached ? 100.0 : 0).DefaultIfEmpty().Average();

    static IEnumerable<SafeFileHandle> Open(IEnumerable<string> paths)
    {
        foreach (var path in paths)
        {
            using var file = TryOpen(path);
            if (file is not null) yield return file;
        }
    }

    static SafeFileHandle? TryOpen(string path)
    {
        try
        {
            return File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
        }
        catch (FileNotFoundException)
        {
            // Its server has just deleted it.
            return null;
        }
    }

    /// <summary>Whether each page is cached. Mapping a file reads none of it.</summary>
    static IEnumerable<bool> Pages(SafeFileHandle file)
    {
        var length = (nint)RandomAccess.GetLength(file);
        if (length == 0) return [];
        var pages = new byte[((length - 1) / Environment.SystemPageSize) + 1];
        var address = Map(0, length, ProtectRead, MapShared, file, 0);
        if (address == -1) throw new Win32Exception();
        try
        {
            if (InCore(address, length, pages) != 0) throw new Win32Exception();
            return pages.Select(page => (page & 1) == 1);
        }
        finally
        {
            _ = Unmap(address, length);
        }
    }

    [DllImport("libc", EntryPoint = "mmap", SetLastError = true)]
    static extern nint Map(nint address, nint length, int protection, int flags, SafeFileHandle file, nint offset);

    [DllImport("libc", EntryPoint = "mincore", SetLastError = true)]
    static extern int InCore(nint address, nint length, [Out] byte[] pages);

    [DllImport("libc", EntryPoint = "munmap")]
    static extern int Unmap(nint address, nint length);
}

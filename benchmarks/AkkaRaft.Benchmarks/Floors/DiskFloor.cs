using System.ComponentModel;
using System.Globalization;
using System.Runtime.InteropServices;
using AkkaRaft.Benchmarks.Workers;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Benchmarks.Floors;

/// <summary>
/// The disk's baseline: overwriting 4 KiB and calling fdatasync, the fastest durable write. <c>OfThree</c> is with
/// three processes at once, like three nodes on one disk.
/// </summary>
internal sealed record DiskFloor(FloorFigures Alone, FloorFigures OfThree)
{
    public const string Writer = "disk";

    public static async Task<DiskFloor> Measure(string folder, FloorTime time) =>
        new(await By(1, folder, time), await By(3, folder, time));

    public static Task<WorkerProcess> StartWriter(string folder, int number) =>
        FloorProcesses.Start(folder, Writer,
            Path.Combine(folder, string.Create(CultureInfo.InvariantCulture, $"blocks-{number}")));

    static Task<FloorFigures> By(int count, string folder, FloorTime time) =>
        FloorProcesses.Measure(count, time, number => StartWriter(folder, number));
}

/// <summary>Linux only.</summary>
internal static class BlockWriter
{
    const int BlockBytes = 4096;
    const int Blocks = 256;

    public static async Task<int> Serve(string path)
    {
        // The file has its full length, so that fdatasync writes nothing but the block.
        var block = new byte[BlockBytes];
        Random.Shared.NextBytes(block);
        using var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        for (var place = 0; place < Blocks; place++) RandomAccess.Write(file, block, (long)place * BlockBytes);
        Sync(file);

        var next = 0;
        await WorkerProgram.Serve(new Repeated(() =>
        {
            RandomAccess.Write(file, block, (long)(next++ % Blocks) * BlockBytes);
            Sync(file);
            return Task.CompletedTask;
        }));
        return 0;
    }

    // .NET's own is fsync, and hides failures.
    static void Sync(SafeFileHandle file)
    {
        if (Fdatasync(file) != 0)
            throw new IOException($"fdatasync: {new Win32Exception(Marshal.GetLastPInvokeError()).Message}.");
    }

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    static extern int Fdatasync(SafeFileHandle handle);
}

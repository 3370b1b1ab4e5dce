using System.ComponentModel;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Process.Tests.Persisting;

/// <summary>An ext4 file system in an image file, which can lose all that was not synced.</summary>
internal sealed class PowerDisk : IAsyncDisposable
{
    // EXT4_IOC_SHUTDOWN and EXT4_GOING_FLAGS_NOLOGFLUSH.
    const uint Shutdown = 0x8004587D;
    const uint WithoutLogFlush = 2;

    readonly string _folder;
    bool _isMounted;

    PowerDisk(string folder) => _folder = folder;

    /// <summary>The cuts that have lost a write just before them. Any program's <c>sync</c> can save it.</summary>
    public int LostCanaries { get; private set; }

    string Image => $"{_folder}.img";

    string Canary => Path.Combine(_folder, "canary");

    /// <summary>The image is a sparse file beside the folder.</summary>
    public static async Task<PowerDisk> Create(string folder, long bytes)
    {
        var disk = new PowerDisk(folder);
        await using (var image = new FileStream(disk.Image, FileMode.CreateNew)) image.SetLength(bytes);
        await Run(ThisMachine.PathOf("mkfs.ext4"), "-q", "-b", "4096", "-N", "4096", "-J", "size=16", disk.Image);
        try
        {
            await disk.Mount();
            disk.SyncCanary();
            return disk;
        }
        catch
        {
            await disk.DisposeAsync();
            throw;
        }
    }

    /// <summary>From now on nothing reaches the image.</summary>
    /// <exception cref="InvalidOperationException">The folder is not the mount point of the image.</exception>
    public void Cut()
    {
        using var canary = File.OpenHandle(Canary, FileMode.Open, FileAccess.Write);
        // The check and the call use one descriptor, so no mount can come between them.
        if (!IsOnImage(canary))
            throw new InvalidOperationException($"{_folder} is not the mount point of {Image}, and is not shut down.");
        RandomAccess.Write(canary, "cached"u8, 0);
        var flags = WithoutLogFlush;
        if (Ioctl((int)canary.DangerousGetHandle(), Shutdown, ref flags) != 0) throw new Win32Exception();
    }

    /// <summary>Mounts what a cut has left. Its users must have ended.</summary>
    public async Task PowerOn()
    {
        // A child that this process is starting has copies of its descriptors for a moment.
        await Eventually.Holds($"{_folder} to be unmounted", () => Try("umount", _folder), error => error is null);
        _isMounted = false;
        // Other tests create mount namespaces. Their copies of the mount end with the folder.
        Directory.Delete(_folder);
        await Eventually.Holds($"{Image} to be detached", () => !Directory.GetDirectories("/sys/block").Any(HasImage));
        await Mount();
        if (await File.ReadAllTextAsync(Canary) == "synced") LostCanaries++;
        SyncCanary();
    }

    /// <summary>The kernel detaches the loop device when its file system is no longer in use.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isMounted) await Run("umount", "--lazy", _folder);
        _isMounted = false;
    }

    async Task Mount()
    {
        Directory.CreateDirectory(_folder);
        // The last two keep ext4 from syncing for a program that has forgotten to.
        await Run("mount", "-t", "ext4", "-o", "loop,noinit_itable,noauto_da_alloc,commit=300", Image, _folder);
        _isMounted = true;
    }

    void SyncCanary()
    {
        using var canary = new FileStream(Canary, FileMode.OpenOrCreate);
        canary.Write("synced"u8);
        canary.Flush(flushToDisk: true);
    }

    bool IsOnImage(SafeFileHandle file)
    {
        var mount = File.ReadLines($"/proc/self/fdinfo/{file.DangerousGetHandle()}").Select(line => line.Split('\t'))
            .Single(fields => fields[0] == "mnt_id:")[1];
        return File.ReadLines("/proc/self/mountinfo").Any(line =>
            line.Split(' ') is [var id, _, var device, _, var point, ..]
            && id == mount && point.Replace(@"\040", " ") == _folder && HasImage($"/sys/dev/block/{device}"));
    }

    bool HasImage(string device)
    {
        try
        {
            return File.ReadAllText($"{device}/loop/backing_file") == $"{Image}\n";
        }
        catch (IOException)
        {
            // It is not an attached loop device.
            return false;
        }
    }

    static async Task Run(string program, params string[] arguments) =>
        (await Try(program, arguments)).ShouldBeNull($"{program} {string.Join(' ', arguments)}");

    /// <returns>The error, or null.</returns>
    static async Task<string?> Try(string program, params string[] arguments)
    {
        await using var child = ChildProcess.Start(new ProcessStartInfo(program, arguments));
        return await child.Exited.WaitAsync(ClusterTest.Patience) == 0 ? null : string.Join(' ', child.Errors.Lines);
    }

    [DllImport("libc", EntryPoint = "ioctl", SetLastError = true)]
    static extern int Ioctl(int descriptor, nuint request, ref uint argument);
}

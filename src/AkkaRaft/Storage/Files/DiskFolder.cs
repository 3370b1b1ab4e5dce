using AkkaRaft.Dispatch;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Storage;

/// <summary>The <see cref="IDiskFolder"/> of the real file system.</summary>
internal sealed class DiskFolder(string path) : IDiskFolder
{
    /// <summary>A new file is synced in pieces of this size: one large sync would delay the WAL's syncs.</summary>
    const int ZerosPerSync = 1024 * 1024;

    // Small, because Linux caches a file in units (folios) as large as the writes that created them. Every later write
    // and sync of one block walks through all blocks of its unit.
    static readonly byte[] Zeros = new byte[32 * 1024];

    public string Path => path;

    public IReadOnlyList<string> List()
    {
        try
        {
            return [.. Directory.EnumerateFiles(path).Select(file => System.IO.Path.GetFileName(file))];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    public void Create(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done) =>
        Create(name, length, head, mayReserve: false, done);

    public void Reserve(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done) =>
        Create(name, length, head, mayReserve: true, done);

    void Create(string name, long length, ReadOnlyMemory<byte> head, bool mayReserve,
        Action<IDiskFile?, Exception?> done)
    {
        // Synchronously, so that anyone who lists the folder from now on chooses another name.
        DiskFile file = null!;
        if (Fails(() => PrivateFiles.CreateEmpty(PathOf(name))) || Fails(() => file = new(PathOf(name)))) return;
        // On the thread pool, so that no writer waits for it.
        ThreadPool.UnsafeQueueUserWorkItem(_ =>
        {
            if (!Fails(() => Fill(file, name, length, head, mayReserve))) done(file, null);
        }, null);

        bool Fails(Action step)
        {
            if (FileErrors.Try(step) is not { } failure) return false;
            done(null, new IOException($"The file {PathOf(name)} cannot be created: {FileErrors.MessageOf(failure)}. "
                + FileErrors.Remedy(failure), failure));
            return true;
        }
    }

    public IDiskFile Open(string name) => new DiskFile(PathOf(name));

    public void Replace(string name, ReadOnlyMemory<byte> content, Action<Exception?> done) =>
        done(FileErrors.Try(() => ReplaceNow(name, content.Span)));

    public void Overwrite(string name, ReadOnlyMemory<byte> sector, Action<Exception?> done) =>
        done(FileErrors.Try(() =>
        {
            using var file = new DiskFile(PathOf(name));
            file.Write(sector.Span, 0);
            file.SyncData();
        }));

    public void ReplaceNow(string name, ReadOnlySpan<byte> content) => DurableFile.Replace(PathOf(name), content);

    public void Delete(string name) => File.Delete(PathOf(name));

    void Fill(DiskFile file, string name, long length, ReadOnlyMemory<byte> head, bool mayReserve)
    {
        try
        {
            // Zeros, not a hole: a later sync then has no blocks to reserve and no metadata to write.
            var isReserved = mayReserve && file.TryReserve(length);
            for (var at = 0L; at < length && !isReserved; at += Zeros.Length)
            {
                if (at > 0 && at % ZerosPerSync == 0) file.SyncAll();
                file.Write(Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, length - at)), at);
            }

            file.Write(head.Span, 0);
            file.SyncAll();
            DurableFolder.Sync(path);
        }
        catch
        {
            file.Dispose();
            File.Delete(PathOf(name));
            throw;
        }
    }

    string PathOf(string name) => System.IO.Path.Combine(path, name);

    sealed class DiskFile(string path) : IDiskFile
    {
        readonly SafeFileHandle _handle =
            File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);

        public long Length => RandomAccess.GetLength(_handle);

        public int Read(Span<byte> target, long offset)
        {
            var read = 0;
            try
            {
                while (read < target.Length)
                {
                    var part = RandomAccess.Read(_handle, target[read..], offset + read);
                    if (part == 0) break;
                    read += part;
                }
            }
            catch (IOException failure)
            {
                throw new ReadErrorException(string.Create(CultureInfo.InvariantCulture,
                    $"{path} cannot be read at byte {offset + read}: {failure.Message}"), failure);
            }

            return read;
        }

        public void Write(ReadOnlySpan<byte> bytes, long offset) => RandomAccess.Write(_handle, bytes, offset);

        public SyncResult? Sync(Action<SyncResult> later)
        {
            DiskWait.Begin();
            try
            {
                SyncData();
                return new SyncResult(null);
            }
            catch (IOException failure)
            {
                return new SyncResult(failure);
            }
            finally
            {
                DiskWait.End();
            }
        }

        public bool TryReserve(long length) => DurableFile.TryReserve(_handle, length);

        public void SyncData() => DurableFile.SyncData(_handle, path);

        public void SyncAll() => DurableFile.Sync(_handle, path);

        public void Dispose() => _handle.Dispose();
    }
}

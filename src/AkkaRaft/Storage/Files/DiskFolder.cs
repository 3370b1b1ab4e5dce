using System.Diagnostics.CodeAnalysis;
using AkkaRaft.Dispatch;
using Microsoft.Win32.SafeHandles;

namespace AkkaRaft.Storage;

/// <summary>A folder of the operating system.</summary>
internal sealed class DiskFolder(string path) : IDiskFolder
{
    /// <summary>Each such piece of a new file is synced: the log's syncs would wait behind one of all.</summary>
    static readonly byte[] Zeros = new byte[1024 * 1024];

    public string Path => path;

    public IReadOnlyList<string> List()
    {
        try
        {
            return [.. Directory.EnumerateFiles(path).Select(FileName)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    public void Create(string name, long length, ReadOnlyMemory<byte> head, Action<IDiskFile?, Exception?> done)
    {
        // At once: who lists the folder from now on takes another name.
        if (!Try(() => new DiskFile(PathOf(name), FileMode.CreateNew), out var file)) return;
        // On a thread of the pool: nobody who writes waits for it.
        ThreadPool.UnsafeQueueUserWorkItem(_ =>
        {
            if (Try(() => Fill(file, name, length, head), out var filled)) done(filled, null);
        }, null);

        bool Try(Func<DiskFile> what, [NotNullWhen(true)] out DiskFile? made)
        {
            made = null;
            try
            {
                made = what();
                return true;
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                done(null, new IOException($"The file {PathOf(name)} cannot be made: {FileErrors.Words(failure)}. "
                    + FileErrors.Remedy(failure), failure));
                return false;
            }
        }
    }

    public IDiskFile Open(string name) => new DiskFile(PathOf(name), FileMode.Open);

    public void Replace(string name, ReadOnlyMemory<byte> content, Action<Exception?> done) =>
        done(FailureOf(() => ReplaceNow(name, content.Span)));

    public void Overwrite(string name, ReadOnlyMemory<byte> sector, Action<Exception?> done) => done(FailureOf(() =>
    {
        using var file = new DiskFile(PathOf(name), FileMode.Open);
        file.Write(sector.Span, 0);
        file.SyncData();
    }));

    public void ReplaceNow(string name, ReadOnlySpan<byte> content) => DurableFile.Replace(PathOf(name), content);

    public void Delete(string name) => File.Delete(PathOf(name));

    static Exception? FailureOf(Action write)
    {
        try
        {
            write();
            return null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return failure;
        }
    }

    DiskFile Fill(DiskFile file, string name, long length, ReadOnlyMemory<byte> head)
    {
        try
        {
            // Zeros, not a hole: a later sync then has no blocks to reserve and no metadata to write.
            for (var at = 0L; at < length; at += Zeros.Length)
            {
                if (at > 0) file.SyncWhole();
                file.Write(Zeros.AsSpan(0, (int)Math.Min(Zeros.Length, length - at)), at);
            }

            file.Write(head.Span, 0);
            file.SyncWhole();
            DurableFolder.Sync(path);
            return file;
        }
        catch
        {
            file.Dispose();
            File.Delete(PathOf(name));
            throw;
        }
    }

    string PathOf(string name) => System.IO.Path.Combine(path, name);

    static string FileName(string file) => System.IO.Path.GetFileName(file);

    sealed class DiskFile(string path, FileMode mode) : IDiskFile
    {
        readonly SafeFileHandle _handle =
            File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);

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

        public void SyncData() => DurableFile.SyncData(_handle, path);

        public void SyncWhole() => DurableFile.Sync(_handle, path);

        public void Dispose() => _handle.Dispose();
    }
}

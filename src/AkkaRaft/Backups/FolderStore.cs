using System.IO.Enumeration;
using System.IO.Hashing;
using AkkaRaft.Storage;

namespace AkkaRaft.Backups;

/// <summary>
/// A folder as a store. A file is written as NAME.RANDOM.partial, synced, read back, and then renamed. Nodes that share
/// the folder may write the same name at once.
/// </summary>
internal sealed class FolderStore(string path, Func<string[]>? mountPoints = null) : IBackupStore
{
    const int BufferBytes = 256 * 1024;

    readonly KnownFolders _folders = new(path, mountPoints ?? Environment.GetLogicalDrives);

    public string Location => path;

    public IAsyncEnumerable<string> List(string prefix, string after, CancellationToken cancellationToken)
    {
        var inner = prefix[..(prefix.LastIndexOf('/') + 1)];
        var names = Access(() => NamesIn(Path.Combine(path, inner)).Select(name => inner + name)
            .Where(name => name.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
            .Order(StringComparer.Ordinal).ToList());
        _folders.RequireMount();
        // A follower learns of the archive's folder here, and may become the leader while the share is away.
        foreach (var folder in names.Where(name => name.EndsWith('/'))) _folders.Add(Path.Combine(path, folder));
        return names.ToAsyncEnumerable();
    }

    public async Task Write(string name, Func<Stream, Task> write, CancellationToken cancellationToken)
    {
        var file = Path.GetFullPath(Path.Combine(path, name));
#pragma warning disable RS0030 // Only the name of a temporary file, and the simulation has a store of its own.
        var (folder, partial) = (Path.GetDirectoryName(file)!, $"{file}.{Random.Shared.Next():x8}.partial");
#pragma warning restore RS0030
        try
        {
            if (!Directory.Exists(folder)) _folders.OnMissing(folder);
            _folders.RequireMount();
            DurableFolder.Create(folder);
            _folders.Add(path);
            _folders.Add(folder);
            var written = new XxHash3();
            using (var stream = PrivateFiles.Create(partial, BufferBytes))
            {
                await write(new SinkStream((bytes, cancellation) =>
                {
                    written.Append(bytes.Span);
                    return stream.WriteAsync(bytes, cancellation);
                })).NoContext();
                await stream.FlushAsync(cancellationToken).NoContext();
                DurableFile.Sync(stream);
            }

            if (await HashOf(partial, cancellationToken).NoContext() != written.GetCurrentHashAsUInt64())
                throw new IOException($"{partial} does not read back as it was written. Check that storage.");
            DurableRename.Move(partial, file, overwrite: true);
            DurableFolder.Sync(folder);
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
        finally
        {
            FileErrors.Try(() => File.Delete(partial));
        }
    }

    public Task<Stream> Read(string name, CancellationToken cancellationToken) =>
        Task.FromResult<Stream>(Access(() => OpenRead(Path.Combine(path, name))));

    public Task Delete(string name, CancellationToken cancellationToken) =>
        FileErrors.Try(() => File.Delete(Path.Combine(path, name))) is { } failure and not DirectoryNotFoundException
            ? Task.FromException(new IOException(failure.Message, failure))
            : Task.CompletedTask;

    // Not Directory.Exists: it is false for a folder that cannot be accessed, which must not look empty.
    IEnumerable<string> NamesIn(string folder)
    {
        try
        {
            var names = new FileSystemEnumerable<string>(folder,
                (ref entry) => entry.IsDirectory ? $"{entry.FileName}/" : $"{entry.FileName}",
                new EnumerationOptions { IgnoreInaccessible = false, AttributesToSkip = 0 });
            _folders.Add(folder);
            return names;
        }
        catch (DirectoryNotFoundException)
        {
            _folders.OnMissing(folder);
            return [];
        }
    }

    static FileStream OpenRead(string file) => new(file, FileMode.Open, FileAccess.Read,
        FileShare.Read | FileShare.Delete, bufferSize: 0, FileOptions.SequentialScan);

    static async Task<ulong> HashOf(string file, CancellationToken cancellation)
    {
        var hash = new XxHash3();
        using var stream = OpenRead(file);
        await hash.AppendAsync(stream, cancellation).NoContext();
        return hash.GetCurrentHashAsUInt64();
    }

    static T Access<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (UnauthorizedAccessException denied)
        {
            throw new IOException(denied.Message, denied);
        }
    }
}

using AkkaRaft.Storage;

namespace AkkaRaft.Backups;

/// <summary>Where a backup is written: a file, or the caller's stream.</summary>
internal abstract class BackupTarget : IDisposable
{
    /// <summary>Names the target in error messages.</summary>
    public abstract string Name { get; }

    /// <summary>Starts or restarts the backup. Null if the bytes of an earlier attempt cannot be discarded.</summary>
    public abstract Stream? Begin();

    /// <summary>Makes the complete backup durable.</summary>
    public virtual void Commit() { }

    /// <summary>Deletes the backup unless it was committed.</summary>
    public virtual void Dispose() { }

    public static RaftBackupException NotWritten(string name, Exception cause) =>
        new($"The backup could not be written to {name}: {FileErrors.MessageOf(cause)}. There is no new backup there. "
            + $"{FileErrors.KnownRemedy(cause) ?? "Fix that."} Or choose another path, and try again.",
            RaftBackupFailure.NotWritten, cause);
}

/// <summary>Writes to a temporary file, syncs it and renames it, so that the backup appears atomically.</summary>
internal sealed class BackupFileTarget(string path, bool overwrite, Action<string> syncFolder) : BackupTarget
{
    const int BufferBytes = 256 * 1024;

    readonly string _partial = path + ".partial";

    FileStream? _stream;

    public override string Name => path;

    /// <exception cref="RaftBackupException">The file exists, or the folder is not writable.</exception>
    public static BackupFileTarget Open(string path, bool overwrite, Action<string>? syncFolder = null)
    {
        BackupStore.RequireLocal(path);
        var target = new BackupFileTarget(Path.GetFullPath(path), overwrite, syncFolder ?? DurableFolder.Sync);
        target.CheckFree();
        // Finds a write error before any request to the cluster.
        target.Begin();
        return target;
    }

    public override Stream Begin()
    {
        if (_stream is not null)
        {
            _stream.Position = 0;
            _stream.SetLength(0);
            return _stream;
        }

        try
        {
            // An interrupted backup is deleted, because another user may be able to read it. One in progress is locked.
            if (File.Exists(_partial))
                new FileStream(_partial, FileMode.Open, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose)
                    .Dispose();
            return _stream =
                PrivateFiles.Open(_partial, FileMode.CreateNew, FileAccess.Write, FileShare.None, BufferBytes);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            throw NotWritten(path, cause);
        }
    }

    public override void Commit()
    {
        bool replaces;
        try
        {
            _stream!.Flush();
            DurableFile.Sync(_stream);
            _stream.Dispose();
            CheckFree();
            replaces = File.Exists(path);
            // Also fails if the name was taken meanwhile.
            DurableRename.Move(_partial, path, overwrite);
            _stream = null;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            throw NotWritten(path, cause);
        }

        try
        {
            syncFolder(Path.GetDirectoryName(path)!);
        }
        catch (IOException cause) when (replaces)
        {
            // The older backup has been replaced, so deleting this one would leave none.
            throw new RaftBackupException($"The backup {path} is complete, but a power failure may restore the older "
                + $"file that it replaced: {FileErrors.MessageOf(cause)}. Make another backup elsewhere.",
                RaftBackupFailure.NotWritten, cause);
        }
        catch (IOException cause)
        {
            // A power failure could remove the name again.
            Delete(path);
            throw NotWritten(path, cause);
        }
    }

    public override void Dispose()
    {
        if (_stream is null) return;
        try
        {
            _stream.Dispose();
        }
        catch (IOException)
        {
            // It is deleted anyway.
        }

        _stream = null;
        Delete(_partial);
    }

    void CheckFree()
    {
        if (Directory.Exists(path))
            throw new RaftBackupException($"{path} is a folder. Nothing was written. Name a file in it.",
                RaftBackupFailure.FileExists);
        if (!overwrite && File.Exists(path))
            throw new RaftBackupException($"The file {path} is there already. Nothing was written. Name another one, "
                + "or say that it may be overwritten (RaftBackupOptions.Overwrite; --force).",
                RaftBackupFailure.FileExists);
    }

    static void Delete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // The next backup overwrites it.
        }
    }
}

/// <summary>Writes to the caller's stream. The caller must discard what a failed backup wrote.</summary>
internal sealed class BackupStreamTarget(Stream stream) : BackupTarget
{
    readonly long _start = stream.CanSeek ? stream.Position : 0;

    bool _begun;

    public override string Name => "the stream";

    public override Stream? Begin()
    {
        if (_begun && !stream.CanSeek) return null;
        if (_begun)
        {
            stream.Position = _start;
            stream.SetLength(_start);
        }

        _begun = true;
        return stream;
    }
}

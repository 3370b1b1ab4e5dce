using System.Buffers.Binary;
using System.IO.Hashing;
using System.Runtime.Serialization;
using System.Security.Cryptography;
using AkkaRaft.Serialization;
using AkkaRaft.Storage;
using Google.Protobuf;

namespace AkkaRaft.Backups;

/// <summary>An open backup file whose checksums have been verified.</summary>
internal sealed class BackupFile(FileStream file, BackupHeader header, long contentAt, string sha256) : IDisposable
{
    const int PieceBytes = 256 * 1024;

    public BackupHeader Header => header;

    public long FileBytes => file.Length;

    /// <summary>The SHA-256 of the entire file, as sha256sum prints it.</summary>
    public string Sha256 => sha256;

    /// <exception cref="RaftBackupException">The file is not a backup, or is of a newer version, corrupt or
    /// unreadable.</exception>
    public static BackupFile Open(string path, CancellationToken cancellation = default)
    {
        BackupStore.RequireLocal(path);
        FileStream? file = null;
        try
        {
            if (Directory.Exists(path)) throw new IOException("It is a folder: name one backup file.");
            file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0,
                FileOptions.SequentialScan);
            var opened = Verify(file, cancellation);
            file = null;
            return opened;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw Unreadable(path, cause);
        }
        finally
        {
            file?.Dispose();
        }
    }

    /// <summary>Reads the snapshot in pieces, each valid until the next one is read.</summary>
    /// <exception cref="RaftBackupException">The file is unreadable, or was changed since it was opened.</exception>
    public IEnumerable<ReadOnlyMemory<byte>> Content(int pieceBytes = PieceBytes)
    {
        var piece = new byte[pieceBytes];
        var checksum = new SnapshotChecksum();
        for (var read = 0L; read < Header.Snapshot.Length;)
        {
            var length = (int)Math.Min(pieceBytes, Header.Snapshot.Length - read);
            ReadAt(contentAt + read, piece.AsSpan(0, length));
            checksum.Append(piece.AsSpan(0, length));
            read += length;
            yield return piece.AsMemory(0, length);
        }

        if (checksum.Value != Header.Snapshot.Checksum)
            throw Corrupt(file.Name, "its content was changed while it was read");
    }

    public void Dispose() => file.Dispose();

    static BackupFile Verify(FileStream file, CancellationToken cancellation)
    {
        using var sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var header = ReadHeader(file, file.Name, sha256);
        var contentAt = file.Position;
        // Subtracts, because a header may claim a length with which a sum would overflow.
        var rest = file.Length - contentAt - BackupFormat.DigestBytes;
        if (rest < header.Snapshot.Length)
            throw Truncated(file.Name,
                $"it has {file.Length} bytes, and its header promises {header.Snapshot.Length - rest} more");
        if (rest > header.Snapshot.Length)
            throw Corrupt(file.Name, $"it has {rest - header.Snapshot.Length} bytes more than its header says");

        var checksum = new SnapshotChecksum();
        var piece = new byte[PieceBytes];
        for (var left = rest; left > 0;)
        {
            cancellation.ThrowIfCancellationRequested();
            var read = piece.AsSpan(0, (int)Math.Min(piece.Length, left));
            file.ReadExactly(read);
            sha256.AppendData(read);
            checksum.Append(read);
            left -= read.Length;
        }

        var digest = new byte[BackupFormat.DigestBytes];
        file.ReadExactly(digest);
        if (!sha256.GetCurrentHash().AsSpan().SequenceEqual(digest))
            throw Corrupt(file.Name, "its SHA-256 is not the one that was written at its end");
        if (checksum.Value != header.Snapshot.Checksum)
            throw Corrupt(file.Name, "its content does not have the checksum that the snapshot had");
        sha256.AppendData(digest);
        return new BackupFile(file, header, contentAt, Convert.ToHexStringLower(sha256.GetCurrentHash()));
    }

    /// <summary>Reads and verifies only the header, from a stream with the beginning of a backup.</summary>
    /// <exception cref="RaftBackupException">As for <see cref="Open"/>.</exception>
    public static BackupHeader ReadHeader(Stream file, string name, IncrementalHash? sha256 = null)
    {
        var start = new byte[BackupFormat.Magic.Length + BackupFormat.LengthBytes];
        var got = file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
        var named = Math.Min(got, BackupFormat.Magic.Length);
        if (got == 0 || !start.AsSpan(0, named).SequenceEqual(BackupFormat.Magic[..named]))
            throw NotABackup(name, got == 0);
        if (got < start.Length) throw Truncated(name, $"it has {got} bytes");
        var length = BinaryPrimitives.ReadInt32LittleEndian(start.AsSpan(BackupFormat.Magic.Length));
        if (length is < 1 or > BackupFormat.MaxHeaderBytes)
            throw Corrupt(name, $"its header would have {length} bytes");

        var bytes = new byte[start.Length + length + BackupFormat.HeaderHashBytes];
        start.CopyTo(bytes, 0);
        var rest = bytes.AsSpan(start.Length);
        if (file.ReadAtLeast(rest, rest.Length, throwOnEndOfStream: false) < rest.Length)
            throw Truncated(name, $"it has {file.Length} bytes, and even its header is incomplete");
        sha256?.AppendData(bytes);
        var hashAt = bytes.Length - BackupFormat.HeaderHashBytes;
        var stored = BinaryPrimitives.ReadUInt64LittleEndian(bytes.AsSpan(hashAt));
        if (XxHash64.HashToUInt64(bytes.AsSpan(0, hashAt)) != stored)
            throw Corrupt(name, "its header does not have the checksum that was written with it");
        return Parse(name, bytes.AsSpan(start.Length, length));
    }

    static BackupHeader Parse(string path, ReadOnlySpan<byte> bytes)
    {
        try
        {
            var header = Parser<Serialization.Proto.BackupHeader>.Read(bytes);
            if (header.Version > WireChecks.NewestVersion) throw Newer(path, header.Version);
            WireChecks.Version(header.Version);
            return BackupHeader.Read(header);
        }
        catch (Exception cause) when (cause is SerializationException or FormatException or ArgumentException
            or InvalidProtocolBufferException)
        {
            throw Corrupt(path, $"its header is invalid: {cause.Message}", cause);
        }
    }

    void ReadAt(long at, Span<byte> bytes)
    {
        try
        {
            file.Position = at;
            file.ReadExactly(bytes);
        }
        catch (IOException cause)
        {
            throw Unreadable(file.Name, cause);
        }
    }

    const string Nothing = "Nothing was taken from it, and nothing was changed.";

    static RaftBackupException NotABackup(string path, bool isEmpty) => new(
        $"The file {path} is not a backup of AkkaRaft: {(isEmpty ? "it is empty" : "it does not begin like one")}. "
        + $"{Nothing} Name a file that a backup wrote.",
        RaftBackupFailure.NotABackup);

    static RaftBackupException Newer(string path, uint version) => new(
        $"The backup {path} is of format version {version}, and this version of AkkaRaft reads up to "
        + $"{WireChecks.NewestVersion}. {Nothing} Use the version of AkkaRaft that wrote it, or a newer one.",
        RaftBackupFailure.NewerVersion);

    static RaftBackupException Truncated(string path, string what) => new(
        $"The backup {path} is truncated: {what}. {Nothing} Copy it again from its source, or use another backup.",
        RaftBackupFailure.Truncated);

    static RaftBackupException Corrupt(string path, string what, Exception? cause = null) => new(
        $"The backup {path} is corrupt: {what.TrimEnd('.')}. {Nothing} Copy it again from its source, or use another "
        + "backup.", RaftBackupFailure.Damaged, cause);

    static RaftBackupException Unreadable(string path, Exception cause) => new(
        $"The backup {path} cannot be read: {cause.Message.TrimEnd('.')}. {Nothing} Check that the file exists "
        + "and is readable.", RaftBackupFailure.Unreadable, cause);
}

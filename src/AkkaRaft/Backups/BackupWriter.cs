using System.Security.Cryptography;
using AkkaRaft.Storage;

namespace AkkaRaft.Backups;

/// <summary>Writes one backup to a stream in the <see cref="BackupFormat"/>.</summary>
internal sealed class BackupWriter(Stream stream, BackupHeader header) : IDisposable
{
    readonly SnapshotChecksum _content = new();
    readonly IncrementalHash _sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);

    long _fileBytes;

    public long Written { get; private set; }

    public Task Begin(CancellationToken cancellation)
    {
        var prefix = BackupFormat.Prefix(header);
        (stream as SinkStream)?.ExpectLength?.Invoke(prefix.Length + header.Snapshot.Length + BackupFormat.DigestBytes);
        return Write(prefix, cancellation);
    }

    public async Task Add(ReadOnlyMemory<byte> piece, CancellationToken cancellation)
    {
        Invariant.Holds(Written + piece.Length <= header.Snapshot.Length);
        _content.Append(piece.Span);
        await Write(piece, cancellation).NoContext();
        Written += piece.Length;
    }

    /// <summary>Completes the backup. Null if the content does not match the header: it is invalid.</summary>
    public async Task<RaftBackup?> End(CancellationToken cancellation)
    {
        if (Written != header.Snapshot.Length || _content.Value != header.Snapshot.Checksum)
            return null;
        await Write(_sha256.GetCurrentHash(), cancellation).NoContext();
        await stream.FlushAsync(cancellation).NoContext();
        return header.Describe(_fileBytes, Convert.ToHexStringLower(_sha256.GetCurrentHash()));
    }

    public void Dispose() => _sha256.Dispose();

    async Task Write(ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        _sha256.AppendData(bytes.Span);
        _fileBytes += bytes.Length;
        await stream.WriteAsync(bytes, cancellation).NoContext();
    }
}

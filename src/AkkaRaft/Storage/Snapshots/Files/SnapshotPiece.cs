namespace AkkaRaft.Storage;

/// <summary>A reusable buffer that caches consecutive blocks of a snapshot file.</summary>
internal sealed class SnapshotPiece(SnapshotOptions options)
{
    byte[] _buffer = [];
    (SnapshotFile File, long Start, int Length)? _held;

    /// <summary>Returns the cached bytes from the offset on, after reading the file if necessary.</summary>
    /// <inheritdoc cref="SnapshotFile.Read" path="/exception" />
    public ReadOnlyMemory<byte> From(SnapshotFile file, long offset)
    {
        if (_held is not var (held, start, length) || held != file || offset < start || offset >= start + length)
        {
            _held = null;
            if (_buffer.Length < file.BlockBytes)
                _buffer = GC.AllocateUninitializedArray<byte>(Math.Max(options.RowBytes, file.BlockBytes));
            (start, length) = file.ReadBlocks(_buffer, offset);
            _held = (file, start, length);
        }

        return _buffer.AsMemory((int)(offset - start), (int)(start + length - offset));
    }
}

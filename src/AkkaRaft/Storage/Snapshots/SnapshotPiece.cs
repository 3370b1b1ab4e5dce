namespace AkkaRaft.Storage;

/// <summary>A piece of a snapshot in a buffer that is used again.</summary>
internal sealed class SnapshotPiece(SnapshotOptions options)
{
    byte[] _buffer = [];
    (SnapshotFile File, long Start, int Length)? _held;

    /// <summary>Reads it unless the buffer has it; gives the bytes from <paramref name="offset"/> on.</summary>
    /// <exception cref="InvalidDataException">The bytes are not those that were written.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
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

using System.Buffers;

namespace AkkaRaft.Transport;

/// <summary>A batch of frames for one send call. It holds no buffer while it is empty.</summary>
internal sealed class FrameWriter(bool bigEndian)
{
    const int MinBufferBytes = 64 * 1024;

    byte[]? _buffer;
    int _length;

    public ReadOnlySpan<byte> Frames => _buffer.AsSpan(0, _length);

    /// <summary>Whether the buffer has room for such a payload. Always true for the first frame.</summary>
    public bool Fits(int payload) =>
        _buffer is null || FrameReader.HeadBytes + payload <= _buffer.Length - _length;

    public void Add(ReadOnlySpan<byte> payload)
    {
        var length = FrameReader.HeadBytes + payload.Length;
        _buffer ??= ArrayPool<byte>.Shared.Rent(Math.Max(MinBufferBytes, length));
        var frame = _buffer.AsSpan(_length, length);
        FrameReader.WriteHead(frame, payload.Length, bigEndian);
        payload.CopyTo(frame[FrameReader.HeadBytes..]);
        _length += length;
    }

    public void Clear()
    {
        if (_buffer is not null) ArrayPool<byte>.Shared.Return(_buffer);
        (_buffer, _length) = (null, 0);
    }
}

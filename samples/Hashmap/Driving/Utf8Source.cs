using System.Buffers.Binary;
using System.Text;

namespace AkkaRaft.Samples.Hashmap.Driving;

/// <summary>
/// A stream as UTF-8, also from UTF-16 with a byte order mark. Half a surrogate pair becomes invalid UTF-8, so that the
/// reader can report it.
/// </summary>
/// <param name="stream">The stream.</param>
public sealed class Utf8Source(Stream stream)
{
    // The most bytes for one UTF-16 unit: a pending unpaired surrogate, and the character that followed it.
    const int MostPerUnit = 6;

    readonly byte[] _raw = new byte[4096];
    int _at;
    int _end;
    bool _hasBegun;
    bool _isUtf16;
    bool _isBigEndian;
    char _half;

    /// <summary>Reads the next bytes; returns 0 at the end.</summary>
    /// <param name="into">The target, of at least 6 bytes.</param>
    public int Read(Span<byte> into)
    {
        if (!_hasBegun) Begin();
        if (_isUtf16) return ReadUtf16(into);
        if (_at == _end) return stream.Read(into);

        var count = Math.Min(_end - _at, into.Length);
        _raw.AsSpan(_at, count).CopyTo(into);
        _at += count;
        return count;
    }

    void Begin()
    {
        _hasBegun = true;
        _end = stream.Read(_raw);
        // No UTF-8 text begins with these bytes, so waiting for a second byte delays no valid line.
        if (_end == 1 && _raw[0] is 0xFE or 0xFF) _end += stream.Read(_raw.AsSpan(1));
        _isBigEndian = _raw is [0xFE, 0xFF, ..];
        _isUtf16 = _end > 1 && (_isBigEndian || _raw is [0xFF, 0xFE, ..]);
        if (_isUtf16) _at = 2;
    }

    int ReadUtf16(Span<byte> into)
    {
        var written = 0;
        while (into.Length - written >= MostPerUnit)
        {
            if (_end - _at >= 2)
            {
                var unit = _raw.AsSpan(_at, 2);
                _at += 2;
                var value = _isBigEndian
                    ? BinaryPrimitives.ReadUInt16BigEndian(unit)
                    : BinaryPrimitives.ReadUInt16LittleEndian(unit);
                written += Take((char)value, into[written..]);
            }
            else if (written > 0)
            {
                break;
            }
            else if (!Fill())
            {
                return WriteRest(into);
            }
        }

        return written;
    }

    bool Fill()
    {
        var left = _end - _at;
        _raw.AsSpan(_at, left).CopyTo(_raw);
        var count = stream.Read(_raw.AsSpan(left));
        (_at, _end) = (0, left + count);
        return count > 0;
    }

    int Take(char unit, Span<byte> into)
    {
        var half = _half;
        _half = '\0';
        if (half != 0 && char.IsLowSurrogate(unit)) return new Rune(half, unit).EncodeToUtf8(into);

        var written = half == 0 ? 0 : WriteHalf(half, into);
        if (char.IsHighSurrogate(unit)) _half = unit;
        else if (char.IsLowSurrogate(unit)) written += WriteHalf(unit, into[written..]);
        else written += new Rune(unit).EncodeToUtf8(into[written..]);
        return written;
    }

    // At the end of the input, writes an unpaired surrogate or an odd byte as invalid UTF-8.
    int WriteRest(Span<byte> into)
    {
        var written = _half == 0 ? 0 : WriteHalf(_half, into);
        if (_at < _end) into[written++] = 0xFF;
        (_half, _at) = ('\0', _end);
        return written;
    }

    // Encodes half a pair as if UTF-8 allowed it.
    static int WriteHalf(char half, Span<byte> into)
    {
        into[0] = (byte)(0xE0 | (half >> 12));
        into[1] = (byte)(0x80 | ((half >> 6) & 0x3F));
        into[2] = (byte)(0x80 | (half & 0x3F));
        return 3;
    }
}

namespace AkkaRaft.Transport;

/// <summary>Finds the ends of the TLS records in the bytes of one connection.</summary>
internal sealed class RecordCutter
{
    /// <summary>A record begins with its type, its version, and two bytes for the length of the rest.</summary>
    const int HeadBytes = 5;

    int _headLength;
    int _left;

    /// <summary>Consumes the next bytes up to the end of the current record, and returns their number.</summary>
    public int Take(ReadOnlySpan<byte> bytes)
    {
        var taken = 0;
        for (; _headLength < HeadBytes; _headLength++)
        {
            if (taken == bytes.Length) return taken;
            // Keeps the last two bytes.
            _left = (ushort)((_left << 8) | bytes[taken++]);
        }

        var body = Math.Min(_left, bytes.Length - taken);
        _left -= body;
        if (_left == 0) _headLength = 0;
        return taken + body;
    }
}

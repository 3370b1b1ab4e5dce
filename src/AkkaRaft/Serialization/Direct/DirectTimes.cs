namespace AkkaRaft.Serialization;

/// <summary>Writes and reads times on the direct path, in the ISO 8601 form that Utf8JsonWriter gives them.</summary>
internal static class DirectTimes
{
    // The length of 2026-01-31T23:59:59.
    const int SecondsLength = 19;
    const int FractionDigits = 7;

    /// <summary>Writes .NET's round-trip format, without the zeros at the end of the fraction.</summary>
    public static bool TryWrite<T>(ref DirectWriter writer, T time) where T : IUtf8SpanFormattable
    {
        if (!writer.Put('"') || !time.TryFormat(writer.Free, out var length, "O", CultureInfo.InvariantCulture))
            return false;
        var text = writer.Free[..length];
        var end = SecondsLength + 1 + FractionDigits;
        var zone = text[end..];
        while (text[end - 1] == '0') end--;
        if (text[end - 1] == '.') end--;
        zone.CopyTo(text[end..]);
        return writer.Advance(end + zone.Length) && writer.Put('"');
    }

    public static bool TryRead(ref DirectReader reader, out DateTime value)
    {
        var isTime = TryReadClock(ref reader, out value);
        if (reader.Take('Z')) value = DateTime.SpecifyKind(value, DateTimeKind.Utc);
        return isTime && reader.Take('"');
    }

    public static bool TryRead(ref DirectReader reader, out DateTimeOffset value)
    {
        value = default;
        if (!TryReadClock(ref reader, out var clock)) return false;
        var minutes = 0;
        if (!reader.Take('Z'))
        {
            var text = reader.Rest;
            if (text is not [(byte)'+' or (byte)'-', _, _, (byte)':', _, _, ..]
                || TwoDigits(text, 1) is not (var hours and >= 0)
                || TwoDigits(text, 4) is not (var rest and >= 0 and < 60)) return false;
            minutes = ((hours * 60) + rest) * (text[0] == '-' ? -1 : 1);
            reader.Skip("+00:00".Length);
        }

        value = new DateTimeOffset(clock.Ticks, new TimeSpan(minutes * TimeSpan.TicksPerMinute));
        return reader.Take('"');
    }

    /// <summary>Reads from the opening quote up to the zone.</summary>
    /// <exception cref="ArgumentOutOfRangeException">There is no such date or time.</exception>
    static bool TryReadClock(ref DirectReader reader, out DateTime clock)
    {
        clock = default;
        if (!reader.Take('"')) return false;
        var text = reader.Rest;
        if (text.Length < SecondsLength || text[4] != '-' || text[7] != '-' || text[10] != 'T' || text[13] != ':'
            || text[16] != ':') return false;
        var (century, year, second) = (TwoDigits(text, 0), TwoDigits(text, 2), TwoDigits(text, 17));
        // Some platforms would accept a leap second.
        if (century < 0 || year < 0 || second >= 60) return false;
        clock = new DateTime((century * 100) + year, TwoDigits(text, 5), TwoDigits(text, 8), TwoDigits(text, 11),
            TwoDigits(text, 14), second);
        reader.Skip(SecondsLength);
        if (!reader.Take('.')) return true;

        var ticks = 0UL;
        var digits = DirectNumbers.AppendDigits(reader.Rest, ref ticks);
        if (digits is 0 or > FractionDigits) return false;
        reader.Skip(digits);
        for (; digits < FractionDigits; digits++) ticks *= 10;
        clock = clock.AddTicks((long)ticks);
        return true;
    }

    /// <returns>-1 unless both bytes are digits.</returns>
    static int TwoDigits(ReadOnlySpan<byte> text, int at) =>
        (text[at] - '0', text[at + 1] - '0') is (var tens and >= 0 and <= 9, var ones and >= 0 and <= 9)
            ? (tens * 10) + ones
            : -1;
}

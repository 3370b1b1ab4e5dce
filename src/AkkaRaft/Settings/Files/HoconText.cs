namespace AkkaRaft.Settings.Files;

/// <summary>Reads the text of a configuration file, and rejects wrong encodings and binary files.</summary>
internal static class HoconText
{
    const int MaxBytes = 1024 * 1024;

    static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <summary>Reads a file in UTF-8, or in UTF-16 with a byte order mark.</summary>
    /// <exception cref="HoconFileException">The file cannot be read, or has another encoding.</exception>
    public static string Read(string path)
    {
        if (Directory.Exists(path)) throw new HoconFileException(path, "it is a folder, not a file");
        try
        {
            // A pipe or a device has no length, and may have no end.
            using var file = File.OpenRead(path);
            var bytes = new byte[MaxBytes + 1];
            bytes = bytes[..file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false)];
            if (bytes.Length > MaxBytes) throw new HoconFileException(path, $"it is longer than {MaxBytes} bytes");
            var text = Decoded(path, bytes);
            Check(path, text);
            // If lines end with CR alone, a comment would go on to the end of the file.
            return text.Contains('\n', StringComparison.Ordinal) ? text : text.Replace('\r', '\n');
        }
        catch (FileNotFoundException)
        {
            throw new HoconFileException(path, "there is no such file");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            var isForbidden = problem is UnauthorizedAccessException;
            throw new HoconFileException(path,
                isForbidden ? "this user may not read it" : problem.Message.TrimEnd('.'));
        }
    }

    static string Decoded(string path, byte[] bytes)
    {
        try
        {
            return bytes switch
            {
                [0xFF, 0xFE, 0, 0, ..] or [0, 0, 0xFE, 0xFF, ..] =>
                    throw new HoconFileException(path, "it is in UTF-32; save it as UTF-8"),
                [0xFF, 0xFE, .. var rest] => Utf16(bigEndian: false).GetString(rest),
                [0xFE, 0xFF, .. var rest] => Utf16(bigEndian: true).GetString(rest),
                _ => Utf8.GetString(bytes).TrimStart('\ufeff'),
            };
        }
        catch (DecoderFallbackException problem)
        {
            var line = bytes.AsSpan(0, Math.Clamp(problem.Index, 0, bytes.Length)).Count((byte)'\n') + 1;
            throw new HoconFileException(path, $"line {line}: it is not text in UTF-8; save it as UTF-8");
        }
    }

    static UnicodeEncoding Utf16(bool bigEndian) => new(bigEndian, byteOrderMark: false, throwOnInvalidBytes: true);

    static void Check(string path, string text)
    {
        var at = Array.FindIndex(text.ToCharArray(), c => c is < ' ' and not ('\t' or '\r' or '\n' or '\f'));
        if (at < 0) return;
        var why = text[at] == '\0'
            ? "it has NUL characters, as UTF-16 without a byte order mark has; save it as UTF-8"
            : "it is not text: it has control characters";
        throw new HoconFileException(path, $"line {text.AsSpan(0, at).Count('\n') + 1}: {why}");
    }
}

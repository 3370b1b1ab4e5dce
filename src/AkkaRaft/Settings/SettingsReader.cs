using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings;

/// <summary>Reads typed values from a block of HOCON, with fallback to the defaults.</summary>
/// <remarks>
/// An unreadable value is recorded and replaced by its default, so that all errors are reported together.
/// </remarks>
internal sealed class SettingsReader(
    Config own, Config defaults, Func<string, string> pathOf, string listedIn = "hocon/raft.conf")
{
    readonly ImmutableDictionary<string, string>.Builder _errors =
        ImmutableDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
    readonly ImmutableDictionary<string, string>.Builder _warnings =
        ImmutableDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
    readonly IReadOnlyList<(string Path, string Written)> _loops = AkkaHocon.Loops(own);
    readonly List<string> _keys = [];

    /// <summary>Unreadable values, by key.</summary>
    public ImmutableDictionary<string, string> Errors => _errors.ToImmutable();

    /// <summary>Probable mistakes, by key.</summary>
    public ImmutableDictionary<string, string> Warnings => _warnings.ToImmutable();

    public IReadOnlyList<string> Keys => _keys;

    public string Text(string key) => Read(key, "a text", (config, k) => config.GetString(k, "") ?? "");

    /// <summary>The path of a file or folder.</summary>
    public string FilePath(string key)
    {
        var path = Text(key);
        if (path.Any(char.IsControl))
            _warnings[key] = $"{pathOf(key)} = {OneLine(path)}: there is a line break or another control character "
                + "in this path. Within quotes a backslash is written twice, or as /.";
        return path;
    }

    public TimeSpan Time(string key, bool allowInfinite = false) =>
        Read(key, "a time, such as 100ms, 5s or 1m", (config, k) => TimeIn(config, k, allowInfinite));

    /// <summary>Reads a time; "off" gives <see cref="Timeout.InfiniteTimeSpan"/>, and "auto" gives null.</summary>
    public TimeSpan? Delay(string key) =>
        Read<TimeSpan?>(key, "auto, off or a time, such as 5s or 1m", (config, k) =>
            SettingSpelling.TextAt(config, k) switch
            {
                "AUTO" => null,
                "OFF" => Timeout.InfiniteTimeSpan,
                _ => TimeIn(config, k, allowInfinite: false),
            });

    /// <summary>The warning for a duration without a unit, or null.</summary>
    public static string? WithoutUnit(string path, string? text)
    {
        var isBare = text?.All(c => char.IsAsciiDigit(c) || c == '.') == true && text.Any(c => c is >= '1' and <= '9');
        return isBare
            ? $"{path} = {text}: without a unit this is {text}ms. Write {text}ms, or {text}s if seconds are meant."
            : null;
    }

    public int Count(string key) => Read(key, "an integer, such as 1000", (config, k) =>
        int.Parse(SettingSpelling.TextAt(config, k), NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture));

    /// <summary>Reads a count; "auto" gives null.</summary>
    public int? CountOrAuto(string key) => Read<int?>(key, "an integer, such as 16, or auto", (config, k) =>
        SettingSpelling.TextAt(config, k) is var text && text == "AUTO"
            ? null
            : int.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture));

    /// <summary>Reads a count; "unlimited" gives <see cref="int.MaxValue"/>.</summary>
    public int Limit(string key) => Read(key, "an integer, such as 5, or unlimited", (config, k) =>
        SettingSpelling.TextAt(config, k) is var text && text == "UNLIMITED"
            ? int.MaxValue
            : int.Parse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture));

    public double Fraction(string key) => Read(key, "a number, such as 0.1", (config, k) =>
        double.Parse(SettingSpelling.TextAt(config, k), NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint,
            CultureInfo.InvariantCulture));

    public int Bytes(string key) => Read(key, "a size of less than 2GiB, such as 64KiB or 1MiB",
        (config, k) => checked((int)SettingSpelling.Size(config, k)));

    public long LongBytes(string key) => Read(key, "a size, such as 64KiB or 32MiB", SettingSpelling.Size);

    public bool Switch(string key) => Read(key, "on or off", SettingSpelling.IsOn);

    // Akka's parser turns an empty list into an empty value. An environment variable holds a list as text.
    public ImmutableArray<string> Texts(string key) =>
        Read<ImmutableArray<string>>(key, "a list of texts, such as [\"a\", \"b\"]", (config, k) =>
        config.GetValue(k).IsArray() ? [.. config.GetStringList(k).OfType<string>()]
        : config.GetString(k) is not { Length: > 0 } text ? []
        : text is ['[', .., ']'] ? [.. HoconFile.Parse($"list = {text}").GetStringList("list")]
        : throw new FormatException());

    /// <summary>Reads and parses a text. A <see cref="FormatException"/> becomes the key's error.</summary>
    public T Parsed<T>(string key, Func<string, T> parse, T otherwise)
    {
        var text = Text(key);
        if (text.Length == 0) return otherwise;
        try
        {
            return parse(text);
        }
        catch (FormatException wrong)
        {
            Add(key, wrong.Message);
            return otherwise;
        }
    }

    public IReadOnlyList<T> ParsedList<T>(string key, Func<string, T> parse)
    {
        var values = new List<T>();
        foreach (var text in Texts(key))
        {
            try
            {
                values.Add(parse(text));
            }
            catch (FormatException wrong)
            {
                Add(key, wrong.Message);
            }
        }

        return values.AsReadOnly();
    }

    /// <summary>Adds an error; only a key's first one counts.</summary>
    public void Add(string key, string message)
    {
        if (!_errors.ContainsKey(key)) _errors[key] = $"{pathOf(key)} = {Shown(key)}: {message}";
    }

    /// <summary>Counts keys as known without reading them.</summary>
    public void Know(IEnumerable<string> keys) => _keys.AddRange(keys);

    /// <summary>Refuses unknown keys, except those of other readers.</summary>
    /// <remarks>A typo would otherwise silently leave the default in effect.</remarks>
    public void RefuseUnknownKeys(Config? block, string path, params string[] ofOthers)
    {
        if (block is null || block.IsEmpty) return;
        foreach (var (key, value) in block.AsEnumerable().OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            if (ofOthers.Contains(key) || _loops.Any(loop => loop.Path == key)) continue;
            foreach (var (unknown, error) in Unknown(key, value, path)) _errors[unknown] = error;
        }

        foreach (var loop in _loops.Where(loop => !ofOthers.Contains(loop.Path.Split('.')[0])))
            RefuseLoop(loop.Path, loop.Written);
    }

    /// <summary>Warns of unknown keys in a block that this node does not use.</summary>
    public void WarnOfUnknownKeys(HoconValue block, string path)
    {
        foreach (var (key, value) in block.GetObject().Items)
        {
            foreach (var (unknown, error) in Unknown(key, value, path)) _warnings[unknown] = error;
        }
    }

    IEnumerable<(string Key, string Error)> Unknown(string key, HoconValue value, string path)
    {
        if (_keys.Contains(key)) return [];
        if (value.IsObject() && _keys.Any(known => known.StartsWith(key + ".", StringComparison.Ordinal)))
            return value.GetObject().Items.OrderBy(pair => pair.Key, StringComparer.Ordinal)
                .SelectMany(inner => Unknown($"{key}.{inner.Key}", inner.Value, path));
        return [($"{path}.{key}", $"{path}.{key} = {OneLine(AkkaHocon.TextOf(value))}: there is no such setting. "
            + $"{listedIn} lists all of them.{NearestKey.Hint(key, _keys)} {NearestKey.Remedy}")];
    }

    T Read<T>(string key, string expected, Func<Config, string, T> read)
    {
        _keys.Add(key);
        foreach (var (path, written) in _loops)
        {
            if (key != path && !key.StartsWith(path + ".", StringComparison.Ordinal)) continue;
            RefuseLoop(path, written);
            return read(defaults, key);
        }

        if (own.HasPath(key))
        {
            try
            {
                // A block in place of a value would read as empty.
                if (!own.GetValue(key).IsObject()) return read(own, key);
            }
            catch (Exception wrong) when (wrong is FormatException or OverflowException or NotSupportedException
                or ArgumentException or InvalidCastException or HoconFileException)
            {
                // Reported below, because HOCON's own messages name neither the key nor the expected form.
            }

            Add(key, $"it must be {expected}.");
        }

        return read(defaults, key);
    }

    TimeSpan TimeIn(Config config, string key, bool allowInfinite)
    {
        var time = SettingSpelling.Time(config, key, allowInfinite);
        if (config == own && WithoutUnit(pathOf(key), config.GetString(key)) is { } warning) _warnings[key] = warning;
        return time;
    }

    void RefuseLoop(string key, string written) => _errors[key] = $"{pathOf(key)} = {written}: {AkkaHocon.Misread}";

    string Shown(string key) => OneLine(AkkaHocon.TextOf((own.HasPath(key) ? own : defaults).GetValue(key)));

    static string OneLine(string? hocon)
    {
        var text = string.Join(' ', (hocon ?? "").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return text.Length == 0 ? "\"\"" : text;
    }
}

using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings;

/// <summary>Reads switches, times and sizes in any case of their letters. Akka's getters know one spelling.</summary>
/// <remarks>A value that cannot be read throws <see cref="FormatException"/> or what Akka's getter throws.</remarks>
internal static class SettingSpelling
{
    /// <summary>A switch that is not set is off.</summary>
    public static bool IsOn(Config config, string key) => config.HasPath(key) && TextAt(config, key) switch
    {
        "ON" or "TRUE" or "YES" => true,
        "OFF" or "FALSE" or "NO" => false,
        _ => throw new FormatException($"{key} must be on or off."),
    };

    // Elsewhere 6M means six months, so it must not become six minutes.
    public static TimeSpan Time(Config config, string key, bool allowInfinite) =>
        ValueOf(config.GetString(key, "")?.Trim() is [.., not (>= 'A' and <= 'z'), 'M'] months ? months
            : Lower(TextAt(config, key))).GetTimeSpan(allowInfinite);

    public static long Size(Config config, string key)
    {
        var text = TextAt(config, key);
        return ValueOf(text.EndsWith("KB", StringComparison.Ordinal) ? text.Replace('K', 'k')
            : text.Contains("BYTE", StringComparison.Ordinal) ? Lower(text)
            : text.Replace('I', 'i')).GetByteSize() ?? throw new FormatException($"{key} must be a size.");
    }

    /// <summary>The value in capitals, and without spaces around it.</summary>
    public static string TextAt(Config config, string key) =>
        config.GetString(key, "")?.Trim().ToUpperInvariant() ?? "";

    static string Lower(string text) => string.Concat(text.Select(char.ToLowerInvariant));

    static HoconValue ValueOf(string text) => new([new HoconLiteral { Value = text }]);
}

using Akka.Configuration;
using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings.Files;

/// <summary>Stores the warnings about a HOCON file in its Config, until an actor system can log them.</summary>
internal static class FileWarnings
{
    const string Key = "akkaraft-file-warnings";

    public static Config In(Config config, IReadOnlyCollection<string> warnings)
    {
        if (warnings.Count == 0) return config;
        // Each has its own key, so that merged configurations keep all.
        var block = new HoconObject();
        foreach (var warning in warnings)
            block.GetOrCreateKey(KeyOf(warning)).NewValue(new HoconLiteral { Value = warning });
        config.Root.GetObject().GetOrCreateKey(Key).NewValue(block);
        return config;
    }

    public static IEnumerable<string> Of(Config config) =>
        config.IsEmpty ? [] : config.GetValue(Key)?.GetObject()?.Items.Values.Select(value => value.GetString()) ?? [];

    static string KeyOf(string warning) => string.Concat(warning.Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));
}

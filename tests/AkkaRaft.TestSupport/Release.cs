using Akka.Configuration;
using AkkaRaft.Build;

namespace AkkaRaft.TestSupport;

/// <summary>What tests compare between this build and the <see cref="LastRelease"/>.</summary>
internal static class Release
{
    /// <summary>The format to which groups of this build switch.</summary>
    public static int NewestFormat => Formats.Newest;

    /// <summary>All settings of the last release with their defaults, as HOCON.</summary>
    public static string Settings => RepositoryRoot.Read("tests", "released", $"settings-{LastRelease.Number}.conf");

    /// <summary>The keys below a path that the last release had, and that a package's defaults lack.</summary>
    public static IEnumerable<string> SettingsMissingFrom(Config defaults, string path)
    {
        var released = KeysBelow(path, ConfigurationFactory.ParseString(Settings)).ToList();
        released.ShouldNotBeEmpty();
        return released.Where(key => !defaults.HasPath(key));
    }

    static IEnumerable<string> KeysBelow(string path, Config settings) => settings.GetValue(path).IsObject()
        ? settings.GetValue(path).GetObject().Items.Keys.SelectMany(key => KeysBelow($"{path}.{key}", settings))
        : [path];
}

using Akka.Configuration;

namespace AkkaRaft.TestSupport;

/// <summary>A published release, with which every later build stays compatible (tests/released).</summary>
/// <param name="Number">Major and minor version.</param>
/// <param name="Commit">The commit that it was built from.</param>
/// <param name="Format">The newest format that it reads.</param>
internal sealed record Release(string Number, string Commit, int Format)
{
    public static IReadOnlyList<Release> All { get; } =
        [.. Build.Releases.All.Select(release => new Release(release.Number, release.Commit, release.Format))];

    /// <summary>One row of a theory for each release.</summary>
    public static IEnumerable<object[]> Numbers => All.Select(release => new object[] { release.Number });

    /// <summary>The format to which groups of this build switch.</summary>
    public static int NewestFormat => Formats.Newest;

    /// <summary>All its settings with their defaults, as HOCON.</summary>
    public string Settings => RepositoryRoot.Read("tests", "released", $"settings-{Number}.conf");

    public static Release Of(string number) => All.Single(release => release.Number == number);

    /// <summary>The keys below a path that any release had, and that a package's defaults lack.</summary>
    public static IEnumerable<string> SettingsMissingFrom(Config defaults, string path)
    {
        var released = All.Select(release => ConfigurationFactory.ParseString(release.Settings))
            .Where(settings => settings.HasPath(path)).SelectMany(settings => KeysBelow(path, settings)).ToList();
        released.ShouldNotBeEmpty();
        return released.Where(key => !defaults.HasPath(key));
    }

    static IEnumerable<string> KeysBelow(string path, Config settings) => settings.GetValue(path).IsObject()
        ? settings.GetValue(path).GetObject().Items.Keys.SelectMany(key => KeysBelow($"{path}.{key}", settings))
        : [path];
}

using System.Collections;
using Akka.Configuration;
using AkkaRaft.Settings;

namespace AkkaRaft.Hosting.Reading;

/// <summary>The settings that an application has put in HOCON, without any defaults.</summary>
/// <param name="hocon">The application's own configuration.</param>
/// <param name="blocks">The blocks that have the settings; the first one that has a key counts.</param>
internal sealed class HoconSource(Config hocon, params IReadOnlyList<string> blocks)
{
    /// <summary>The full path of a key, or null if it is not set.</summary>
    public string? PathOf(string key) =>
        hocon.IsEmpty ? null : blocks.Select(block => $"{block}.{key}").FirstOrDefault(hocon.HasPath);

    /// <summary>The options (from code or appsettings.json), to override HOCON. An error calls a setting by its
    /// option's name, unless only HOCON sets it.</summary>
    public GivenSettings With(OptionSource options) => new(options.Values, options.Keys
        .Where(option => option.Scope == OptionScope.Group)
        .Where(option => options.Given.Contains(option) || PathOf(option.Key) is null)
        .ToDictionary(option => option.Key, options.PathOf));

    /// <summary>An error for each setting to which HOCON and the options give different values.</summary>
    /// <param name="options">The options.</param>
    /// <param name="byHocon">The settings without the options.</param>
    /// <param name="all">The settings with them, of the same type.</param>
    public IEnumerable<string> Contradictions(OptionSource options, object byHocon, object all)
    {
        foreach (var option in options.Given)
        {
            if (option.Scope != OptionScope.Group || PathOf(option.Key) is not { } path) continue;
            if (!AreSame(option.ValueIn(all), option.ValueIn(byHocon)))
                yield return $"{options.PathOf(option)} = {AkkaHocon.TextOf(options.Values.GetValue(option.Key))}: "
                    + $"{path} = {AkkaHocon.TextOf(hocon.GetValue(path))} says something else. Remove one of them.";
        }
    }

    static bool AreSame(object? one, object? other) => one is IEnumerable list and not string
        ? list.Cast<object>().SequenceEqual(((IEnumerable)other!).Cast<object>())
        : Equals(one, other);
}

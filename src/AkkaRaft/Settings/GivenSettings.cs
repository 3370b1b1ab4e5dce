using Akka.Configuration;

namespace AkkaRaft.Settings;

/// <summary>Settings from outside HOCON, such as from appsettings.json.</summary>
/// <param name="Values">The values, under their HOCON keys.</param>
/// <param name="Paths">The user's name for each key that errors should not name by its HOCON path.</param>
internal sealed record GivenSettings(Config Values, IReadOnlyDictionary<string, string> Paths)
{
    /// <summary>The given values, and those of HOCON for all other keys.</summary>
    public Config Over(Config hocon) =>
        Values.IsEmpty ? hocon : hocon.IsEmpty ? Values : Values.WithFallback(hocon);
}

namespace AkkaRaft.Simulation.Tests.Values;

/// <summary>Changes the time zone of the whole process, so its users run alone. Windows ignores it.</summary>
internal sealed class LocalZone : IDisposable
{
    public const string Users = "time zone";

    readonly string? _before = Environment.GetEnvironmentVariable("TZ");

    public LocalZone(string name) => Set(name);

    public void Dispose() => Set(_before);

    static void Set(string? name)
    {
        Environment.SetEnvironmentVariable("TZ", name);
        TimeZoneInfo.ClearCachedData();
    }
}

[CollectionDefinition(LocalZone.Users, DisableParallelization = true)]
public sealed class LocalZoneUsers;

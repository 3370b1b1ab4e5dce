using Akka.Configuration;

namespace AkkaRaft.Persistence.Setup;

/// <summary>How long the plug-ins retry a request, and wait for the group at startup (persistence.conf).</summary>
internal sealed record Timeouts(TimeSpan Request, TimeSpan Startup)
{
    /// <exception cref="ConfigurationException">One of Akka's timeouts would end a call first.</exception>
    public static Timeouts Read(Config system)
    {
        const string Own = RaftPersistence.ConfigPath;
        var (request, startup) =
            (system.GetTimeSpan($"{Own}.request-timeout"), system.GetTimeSpan($"{Own}.startup-timeout"));
        if (request <= TimeSpan.Zero || startup <= TimeSpan.Zero)
            throw new ConfigurationException($"{Own}.request-timeout and startup-timeout must be above zero.");

        // A recovery may wait for a write that has waited to be sent.
        var longest = startup > 3 * request ? startup : 3 * request;
        string[] akkas =
        [
            $"{RaftPersistence.JournalPluginId}.circuit-breaker.call-timeout",
            $"{RaftPersistence.JournalPluginId}.recovery-event-timeout",
            $"{RaftPersistence.SnapshotPluginId}.circuit-breaker.call-timeout",
        ];
        return akkas.FirstOrDefault(key => system.GetTimeSpan(key) <= longest) is { } tooShort
            ? throw new ConfigurationException($"{tooShort} = {system.GetString(tooShort)} would end calls that are "
                + $"still being retried. Set it above {longest.TotalSeconds:0.###} s, or lower {Own}.startup-timeout "
                + "and request-timeout (which counts three times).")
            : new Timeouts(request, startup);
    }
}

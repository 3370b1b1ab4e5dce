using Akka.Event;

namespace AkkaRaft.Hosting.Logs;

/// <summary>Recognizes Akka.Remote's log lines for each lost connection. A node reports the outage itself.</summary>
internal static class ConnectionNoise
{
    // Listed, because the same sources also report oversized and unserializable messages.
    static readonly string[] Beginnings =
    [
        "AssociationError", "Association with remote system", "Disassociated", "No response from remote",
        "Removing receive buffers", "Tried to associate with unreachable",
        "Message [",   // a dead letter to the actor of a closed connection
    ];

    public static bool Is(LogEvent logged, string text) =>
        Beginnings.Any(beginning => text.StartsWith(beginning, StringComparison.Ordinal))
        && (logged.LogSource.StartsWith("remoting", StringComparison.Ordinal)
            || logged.LogSource.Contains("/system/endpointManager", StringComparison.Ordinal)
            || logged.LogSource.Contains("/system/transports", StringComparison.Ordinal))
        && !text.Contains("quarantine", StringComparison.OrdinalIgnoreCase);
}

using System.Collections.Concurrent;

namespace AkkaRaft.Samples.ClusterLauncher.Demo;

/// <summary>Records the demo's writes by outcome. Each key is written once, with its own value.</summary>
internal sealed class AcknowledgedWrites
{
    readonly ConcurrentDictionary<string, string> _acknowledged = new();
    readonly ConcurrentDictionary<string, string> _unknown = new();

    public IReadOnlyCollection<KeyValuePair<string, string>> Acknowledged => _acknowledged;

    public IReadOnlyCollection<KeyValuePair<string, string>> Unknown => _unknown;

    public void Acknowledge(string key, string value) => _acknowledged[key] = value;

    public void RecordUnknown(string key, string value) => _unknown[key] = value;
}

/// <summary>
/// The result of reading all keys back. <paramref name="UnknownPresent"/> counts the writes of unknown outcome that
/// were applied.
/// </summary>
internal sealed record ReadBack(int Lost, int Wrong, int UnknownPresent);

namespace AkkaRaft.Tool;

/// <summary>
/// Deduplicates the error that Akka.Remote logs for each message to an address other than the node's own. One client
/// can cause many per second; this logs each address once.
/// </summary>
public sealed class StrangerFilter
{
    /// <summary>Further addresses are not logged, so that no client can exhaust memory or flood the log.</summary>
    public const int MaxAddresses = 64;

    const string Before = "for non-local recipient [";

    readonly HashSet<string> _logged = new(StringComparer.Ordinal);

    /// <summary>The line to log; null for a repetition.</summary>
    public string? Filtered(string line)
    {
        ArgumentNullException.ThrowIfNull(line);
        if (AddressIn(line) is not { } address) return line;
        if (_logged.Count >= MaxAddresses || !_logged.Add(address)) return null;
        return _logged.Count < MaxAddresses
            ? $"{line} Another process uses an address for this node that is not its own; logged once for {address}."
            : $"{line} Another process uses an address for this node that is not its own. This is the {MaxAddresses}th "
            + "such address; further ones are not logged.";
    }

    // The host part of "[akka.tcp://hashmap@localhost:4051/system/raft/...]".
    static string? AddressIn(string line)
    {
        if (!line.Contains("Dropping message [", StringComparison.Ordinal)) return null;
        var start = line.IndexOf(Before, StringComparison.Ordinal);
        if (start < 0) return null;

        var recipient = line[(start + Before.Length)..].TrimStart('[');
        var scheme = recipient.IndexOf("://", StringComparison.Ordinal);
        var end = recipient.AsSpan(Math.Max(0, scheme + 3)).IndexOfAny('/', ']', ' ');
        return end < 0 ? recipient : recipient[..(Math.Max(0, scheme + 3) + end)];
    }
}

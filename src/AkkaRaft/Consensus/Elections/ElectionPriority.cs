namespace AkkaRaft.Consensus;

/// <summary>
/// Biases a node's election timeout, but never who may vote or lead: no safety rule depends on it. Each failed campaign
/// halves the bias, in case the preferred nodes are gone (B24).
/// </summary>
internal static class ElectionPriority
{
    public const int Lowest = 0;
    public const int Default = 50;
    public const int Highest = 100;

    /// <summary>
    /// A random election timeout (Raft 5.2). At the default it lies between the two election timeouts; at 100 in the
    /// earlier half; at 0 after all nodes with the default. Never below the minimum: leaders and leases rely on that.
    /// </summary>
    public static TimeSpan Wait(CoreOptions options, ElectionRandom random, int failedCampaigns)
    {
        var (min, max) = (options.ElectionTimeoutMin, options.ElectionTimeoutMax);
        var weight = (options.ElectionPriority - Default) / (double)Default / (1L << Math.Min(failedCampaigns, 32));
        var span = max - min;
        var (from, to) = weight >= 0
            ? (min, max - (span * (weight / 2)))
            : (min - (span * weight), max - (span * weight));
        // Clients wait for the first campaign. Should it split the votes, the next ones are spread evenly.
        return failedCampaigns == 0 ? random.EarlyBetween(from, to) : random.Between(from, to);
    }
}

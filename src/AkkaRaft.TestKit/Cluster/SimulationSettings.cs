namespace AkkaRaft.TestKit;

/// <summary>Shrinks sizes and times that are not settings of a real node, so that a short run exercises them.</summary>
/// <remarks>The script of a failed run calls these methods.</remarks>
public static class SimulationSettings
{
    /// <summary>Divides snapshots into small chunks, so that a fault can strike between two of them.</summary>
    /// <param name="settings">The settings of the simulated nodes.</param>
    /// <param name="inMessages">The bytes of one message; at most <c>snapshot.window-bytes</c>.</param>
    /// <param name="inStore">The bytes of one write to the store.</param>
    public static RaftSettings WithSnapshotChunks(this RaftSettings settings, int inMessages, int inStore)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(inMessages);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(inStore);
        return settings.WithInternal(old =>
            old with { SnapshotChunkBytes = inMessages, SnapshotStoreChunkBytes = inStore });
    }

    /// <summary>Changes how often a node calls a peer that does not answer, or asks to join. Default 1 s.</summary>
    public static RaftSettings WithHandshakeInterval(this RaftSettings settings, TimeSpan interval)
    {
        ArgumentNullException.ThrowIfNull(settings);
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(interval, TimeSpan.Zero);
        return settings.WithInternal(old => old with { GreetingInterval = interval });
    }
}

namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Random settings for a run with frequent snapshots in small chunks. <c>ChunkBytes</c> is the size of a chunk in
/// messages, <c>StoreChunkBytes</c> in the store.
/// </summary>
internal sealed record SnapshotDraw(int Entries, long Bytes, int TrailingEntries, int ChunkBytes, int WindowBytes,
    int StoreChunkBytes)
{
    /// <returns>Null for seeds without snapshots, which test long logs.</returns>
    public static SnapshotDraw? Of(ulong seed)
    {
        var random = new SimulationRandom(seed, "snapshot settings");
        var takes = random.Chance(0.85);
        var entries = random.Pick(2, 3, 5, 10, 20, 60);
        // In a fifth of the runs, the size of the log can trigger a snapshot before the entry count does.
        var bytes = random.Chance(0.2) ? random.Between(200, 4000) : long.MaxValue / 4;
        var trailing = random.Pick(0, 0, 1, 3, 20);
        var chunk = random.Pick(50, 200, 700, 2000);
        var window = chunk * random.Pick(1, 2, 8);
        return takes
            ? new SnapshotDraw(entries, bytes, trailing, chunk, window, random.Pick(64, 300, 1000, 4000))
            : null;
    }

    /// <summary>
    /// A command that is larger than the log's limit waits for one snapshot after another. In the smallest chunks a
    /// snapshot can take a second, so the command would always time out, although the group is healthy.
    /// </summary>
    public SnapshotDraw ForLimitedLog() => this with { StoreChunkBytes = Math.Max(StoreChunkBytes, 1000) };

    public PlannedSetting ToSetting()
    {
        var keys = PlannedSetting.Of($"snapshot {{ entries = {Entries}, bytes = {Bytes}B, "
            + $"trailing-entries = {TrailingEntries}, window-bytes = {WindowBytes}B }}");
        return new($"{keys.Code}.WithSnapshotChunks({ChunkBytes}, {StoreChunkBytes})",
            settings => keys.Apply(settings).WithSnapshotChunks(ChunkBytes, StoreChunkBytes));
    }
}

namespace AkkaRaft.Client;

internal static class BackupErrors
{
    const string Nothing = "Nothing of it is left, and the group is as it was.";

    public static RaftBackupException NoSnapshots(NodeId node) => new(
        $"No backup was made: the state machine of this group takes no snapshots, says node \"{node}\", and a backup "
        + $"is one. {Nothing} Register them in the state machine with Snapshot(take, restore), or copy the data "
        + "folder of a stopped node.", RaftBackupFailure.NoSnapshots);

    public static RaftBackupException NotSent(int tries, string last, Exception? cause = null) =>
        new(string.Create(CultureInfo.InvariantCulture,
        $"No backup was made: no node sent a complete snapshot in {tries} {(tries == 1 ? "try" : "tries")}. The last "
        + $"one: {last.TrimEnd('.')}. {Nothing} Check that the nodes are running and retry, or name another node."),
        RaftBackupFailure.NotSent, cause);

    public static RaftBackupException OneWay(string last) => new(
        $"No backup was made: {last.TrimEnd('.')}, and the stream cannot be rewound to start over. The group is "
        + "unchanged. Discard what was written to the stream and retry, or use a seekable "
        + "stream.", RaftBackupFailure.NotSent);

    public static NodeUnreachableException NoWord(NodeId node, NodeAddress address, TimeSpan timeout,
        string? lastRefusal) => new(lastRefusal is not null
        ? $"Node \"{node}\" could not give a snapshot within {In(timeout)}: {lastRefusal}"
        : $"Node \"{node}\" did not answer within {In(timeout)}: it was asked for a snapshot at {address}", node);

    public static NodeUnreachableException NoChunk(NodeId node, NodeAddress address, TimeSpan timeout) => new(
        $"Node \"{node}\" at {address} began to send its snapshot, then did not respond for {In(timeout)}", node);

    static string In(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalMilliseconds:0.###} ms");
}

namespace AkkaRaft.Client;

/// <summary>The errors of a backup that could not be made.</summary>
internal static class BackupErrors
{
    const string Nothing = "No partial backup remains, and the group is unchanged.";

    public static RaftBackupException NoSnapshots(NodeId node) => new(
        $"No backup was made: a backup is a snapshot, and node \"{node}\" reports that the state machine takes no "
        + $"snapshots. {Nothing} Register them in the state machine with Snapshot(take, restore), or copy the data "
        + "folder of a stopped node.", RaftBackupFailure.NoSnapshots);

    public static RaftBackupException NotSent(int tries, string last) =>
        new(string.Create(CultureInfo.InvariantCulture,
        $"No backup was made: no node sent a complete snapshot in {tries} {(tries == 1 ? "try" : "tries")}. The last "
        + $"one: {last.TrimEnd('.')}. {Nothing} Check that the nodes are running and retry, or name another node."),
        RaftBackupFailure.NotSent);

    public static RaftBackupException NotSeekable(string last) => new(
        $"No backup was made: {last.TrimEnd('.')}, and the stream cannot be rewound for another attempt. The group is "
        + "unchanged. Discard what was written and retry, or use a seekable stream.", RaftBackupFailure.NotSent);
}

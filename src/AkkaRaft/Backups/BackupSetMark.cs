namespace AkkaRaft.Backups;

/// <summary>Ties together the files of one backup of several groups, to show a missing or stale one.</summary>
/// <param name="Id">Random, and the same in all files.</param>
/// <param name="Groups">All groups, beginning with that of the first file.</param>
internal sealed record BackupSetMark(string Id, IReadOnlyList<GroupId> Groups);

using Akka.Event;

namespace AkkaRaft.Archive;

/// <summary>Recognizes the backups that a copy of the cluster writes to the same store, without an archive.</summary>
/// <remarks>
/// A copy of the disks has all the ids of the original, so a file does not tell whose it is. But only the leader takes
/// backups: one that was taken during this node's term, and not by this node, is another cluster's.
/// </remarks>
internal sealed class ForeignBackups(BackupPlan plan, ILoggingAdapter log)
{
    /// <summary>Bounds the memory of a term that lasts for years.</summary>
    const int MaxWritten = 100_000;

    readonly HashSet<string> _written = [];
    HashSet<string> _inherited = [];
    (Term? Term, DateTimeOffset Since) _leadership;
    bool _hasWarned;

    /// <summary>Call it before the write, because a write that fails may still create the file.</summary>
    public void OnNamed(string name) => _written.Add(name);

    /// <summary>The files that may be this cluster's.</summary>
    /// <param name="files">The group's backups.</param>
    /// <param name="term">This node's term after they were listed; null unless it leads.</param>
    /// <param name="now">The current time.</param>
    public List<BackupName> Without(List<BackupName> files, Term? term, DateTimeOffset now)
    {
        if (term is null || term != _leadership.Term || _written.Count > MaxWritten)
        {
            // The previous leader may still be completing a backup, and its clock may be ahead.
            _leadership = (term, now + BackupPlan.MaxSkew);
            _inherited = [.. files.Select(file => file.Name)];
            _written.Clear();
        }

        if (!_hasWarned && files.Find(IsForeign) is { } foreign)
        {
            _hasWarned = true;
            log.Warning("{0}", $"Another cluster of the same name has written the backup {foreign.Name} to "
                + $"{plan.Store.Location}. It is probably a copy of this one. Give each copy its own Backup:Folder, "
                + "because their retention can delete each other's backups, and a restore may take the wrong one.");
        }

        return files.FindAll(file => !IsForeign(file));
    }

    bool IsForeign(BackupName file) => file.Index is not null && file.Time > _leadership.Since
        && !_written.Contains(file.Name) && !_inherited.Contains(file.Name);
}

using System.Collections.Concurrent;

namespace AkkaRaft.Backups;

/// <summary>
/// Remembers which folders of a store have existed, and on which mount. If a share is unmounted, its mount point looks
/// like an empty store. Files that are written there land on the node's own disk, and are hidden once the share is
/// back. So a folder or mount that has vanished is treated as an outage of the store.
/// </summary>
/// <param name="root">The store's folder.</param>
/// <param name="mountPoints">Lists the system's mount points.</param>
internal sealed class KnownFolders(string root, Func<string[]> mountPoints)
{
    const int MaxLinks = 8;

    readonly ConcurrentDictionary<string, bool> _seen = [];
    readonly Lock _lock = new();
    string _mount = "";

    public void Add(string folder) => _seen[Path.TrimEndingDirectorySeparator(folder)] = true;

    /// <summary>A folder does not exist. That is normal unless it did before.</summary>
    /// <exception cref="IOException">It or the store's folder has vanished.</exception>
    public void OnMissing(string folder)
    {
        var missing = Path.TrimEndingDirectorySeparator(Directory.Exists(root) ? folder : root);
        // Look again: another thread may have just created it.
        if (!_seen.ContainsKey(missing) || Directory.Exists(missing)) return;
        // All of them: an operator who creates only the store's folder would leave it looking like a mount point.
        var gone = _seen.Keys.Where(known => !Directory.Exists(known)).Order(StringComparer.Ordinal);
        throw new IOException($"The folder {missing} has vanished, or cannot be accessed. If it is on a share, mount "
            + $"that again. If it was deleted or replaced, restart this node, or create {string.Join(" and ", gone)}.");
    }

    /// <exception cref="IOException">The store was on a mount that is gone.</exception>
    public void RequireMount()
    {
        var path = $"{WithoutLinks(root)}/";
        lock (_lock)
        {
            var mount = mountPoints().Where(point => path.StartsWith($"{point}/", StringComparison.Ordinal))
                .MaxBy(point => point.Length) ?? "";
            if (mount.Length < _mount.Length)
                throw new IOException($"The mount {_mount} has vanished, so files would land on the local disk. Mount "
                    + "it again. If the local disk is intended, restart this node.");
            _mount = mount;
        }
    }

    static string WithoutLinks(string path, int links = 0)
    {
        if (Path.GetDirectoryName(path) is not { } parent || links > MaxLinks) return path;
        parent = WithoutLinks(parent, links);
        path = Path.Combine(parent, Path.GetFileName(path));
        return new DirectoryInfo(path).LinkTarget is { } target
            ? WithoutLinks(Path.GetFullPath(target, parent), links + 1)
            : path;
    }
}

namespace AkkaRaft.Storage;

internal enum LogMarkerState
{
    /// <summary>Nothing is stored yet.</summary>
    New,

    /// <summary>The data is on its way from SQLite, and counts there.</summary>
    Moving,

    /// <summary>The data is in the log.</summary>
    There,
}

/// <summary>
/// The file in a group's folder that says that its data is in the log of the data folder, and under which number. Who
/// empties the folder has a group without data.
/// </summary>
internal sealed record LogMarker(string Owner, ulong Number, LogMarkerState State)
{
    public const string FileName = "log.group";

    /// <summary>False for a file of release 0.2, which has no checksum.</summary>
    public bool IsChecked { get; init; } = true;

    /// <summary>Why the file was of no use, if this is from the <see cref="VoteFile"/>.</summary>
    public string? Fault { get; init; }

    /// <summary>Null if there is none. If the file is corrupt or gone, the vote file says the same.</summary>
    /// <exception cref="RaftStorageException">It cannot be read.</exception>
    public static LogMarker? Read(IDiskFolder folder)
    {
        var path = Path.Combine(folder.Path, FileName);
        try
        {
            if (CheckedFile.ReadAll(folder, FileName) is not { } bytes) return FromVote($"{path} is gone");
            // The file gets its checksum before there is a vote file.
            var mark = Parse(bytes);
            return mark.IsChecked ? mark : FromVote($"{path} has lost its checksum") ?? mark;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or FormatException or KeyNotFoundException or ArgumentException or OverflowException
            or InvalidDataException)
        {
            return FromVote($"{path} cannot be read: {FileErrors.Words(unreadable)}")
                ?? throw new RaftStorageException($"The file {path}, which says where the node's data is, cannot be "
                    + $"read: {FileErrors.Words(unreadable)}. Nothing was changed. "
                    + (unreadable is IOException ? Remedies.OfReadError : Remedies.OfLostEnd), unreadable);
        }

        LogMarker? FromVote(string fault) => VoteFile.TryRead(folder) is { Identity: var node } copy
            ? new LogMarker(OwnerOf(node.Cluster, node.Group, node.Node), copy.Group, LogMarkerState.There)
                { Fault = fault }
            : null;
    }

    public static string OwnerOf(ClusterId cluster, GroupId group, NodeId node) => $"{cluster}/{group}/{node}";

    /// <summary>Stores the mark of a node without data.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static LogMarker Begin(IDiskFolder folder, string owner, Func<ulong> entropy)
    {
        var mark = new LogMarker(owner, Math.Max(1, entropy()), LogMarkerState.New);
        mark.Store(folder);
        return mark;
    }

    /// <summary>Durable when it returns.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public void Store(IDiskFolder folder) =>
        folder.ReplaceNow(FileName, CheckedFile.Seal([$"owner={Owner}", $"number={Number:x16}", $"state={State}"]));

    static LogMarker Parse(byte[] bytes)
    {
        var (lines, isChecked) = CheckedFile.ReadLines(bytes);
        var values = lines.Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        return new LogMarker(values["owner"],
            ulong.Parse(values["number"], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture),
            Enum.Parse<LogMarkerState>(values["state"])) { IsChecked = isChecked };
    }
}

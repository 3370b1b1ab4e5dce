namespace AkkaRaft.Storage;

internal enum WalMarkerState
{
    /// <summary>Nothing is stored yet.</summary>
    New,

    /// <summary>The data is being migrated from SQLite, which is still authoritative.</summary>
    Moving,

    /// <summary>The data is in the WAL.</summary>
    There,
}

/// <summary>
/// The marker file in a group's folder. It records that the node's data is in the shared WAL, and under which number:
/// the random id in each of its records. Emptying the folder therefore abandons that data.
/// </summary>
internal sealed record WalMarker(string Owner, ulong Number, WalMarkerState State)
{
    public const string FileName = "log.group";

    /// <summary>Whether the file has a checksum. One of format 4 has none.</summary>
    public bool IsChecked { get; init; } = true;

    /// <summary>If this was rebuilt from the <see cref="VoteFile" />: what was wrong with the marker file.</summary>
    public string? Fault { get; init; }

    /// <summary>Reads the marker; null if there is none. The vote file replaces a corrupt or missing one.</summary>
    /// <exception cref="RaftStorageException">It cannot be read.</exception>
    public static WalMarker? Read(IDiskFolder folder)
    {
        var path = Path.Combine(folder.Path, FileName);
        try
        {
            if (CheckedFile.ReadAll(folder, FileName) is not { } bytes) return FromVote($"{path} is gone");
            // The file gets its checksum before there is a vote file.
            var marker = Parse(bytes);
            return marker.IsChecked ? marker : FromVote($"{path} has lost its checksum") ?? marker;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or FormatException or KeyNotFoundException or ArgumentException or OverflowException
            or InvalidDataException)
        {
            return FromVote($"{path} cannot be read: {FileErrors.MessageOf(unreadable)}")
                ?? throw new RaftStorageException($"The file {path}, which says where the node's data is, cannot be "
                    + $"read: {FileErrors.MessageOf(unreadable)}. Nothing was changed. "
                    + (unreadable is IOException ? Remedies.OfReadError : Remedies.OfLostEnd), unreadable);
        }

        WalMarker? FromVote(string fault) => VoteFile.TryRead(folder) is { Identity: var node } copy
            ? new WalMarker(OwnerOf(node.Cluster, node.Group, node.Node), copy.Group, WalMarkerState.There)
                { Fault = fault }
            : null;
    }

    public static string OwnerOf(ClusterId cluster, GroupId group, NodeId node) => $"{cluster}/{group}/{node}";

    public static (ClusterId Cluster, GroupId Group, NodeId Node) IdsOf(string owner)
    {
        var ids = owner.Split('/');
        return (new ClusterId(ids[0]), new GroupId(ids[1]), new NodeId(ids[2]));
    }

    /// <summary>The group of an owner; null if the text is no owner.</summary>
    public static GroupId? GroupIn(string owner) => owner.Split('/') is [_, var group, _] ? new GroupId(group) : null;

    public static RaftStorageException Missing(NodeId node, string neighbor) => new(
        $"Node \"{node}\" refuses to start: its data is in the write-ahead log of the data folder, and the file "
        + $"{FileName} beside {neighbor}, which says where, is missing. Nothing was changed. Restore the entire "
        + "data-dir, or remove the node and add it again with an empty one.");

    public static RaftStorageException OfAnother(string file, string owner, string ours) => new(
        $"Node \"{IdsOf(ours).Node}\" refuses to start: the journal file {file} was made for {owner} "
        + $"(cluster/group/node), the configuration says {ours}. Nothing was changed. Correct akka.raft.cluster-id, "
        + "group or node-id if one of them is mistyped; else point akka.raft.data-dir to this node's own folder, or "
        + "remove the node and add it again with an empty one. If all of these are right, the file is corrupt: restore "
        + "a copy of the entire data-dir that was made after the node last ran.");

    /// <summary>Stores the marker of a node without data.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static WalMarker Begin(IDiskFolder folder, string owner, Func<ulong> entropy)
    {
        var marker = new WalMarker(owner, Math.Max(1, entropy()), WalMarkerState.New);
        marker.Store(folder);
        return marker;
    }

    /// <summary>Writes the marker file durably.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public void Store(IDiskFolder folder) =>
        folder.ReplaceNow(FileName, CheckedFile.Seal([$"owner={Owner}", $"number={Number:x16}", $"state={State}"]));

    static WalMarker Parse(byte[] bytes)
    {
        var (lines, isChecked) = CheckedFile.ReadLines(bytes);
        var values = lines.Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2)
            .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
        return new WalMarker(values["owner"],
            ulong.Parse(values["number"], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture),
            Enum.Parse<WalMarkerState>(values["state"])) { IsChecked = isChecked };
    }
}

namespace AkkaRaft.Storage;

/// <summary>A member's new address. It applies only while the log has the address <paramref name="From" />.</summary>
internal sealed record MovedMember(NodeId Id, string From, string To);

/// <summary>
/// Members' new addresses from an operator (<c>RaftOfflineNode.ChangeAddresses</c>), kept until the log has them. The
/// log cannot change without a leader, and an entry added offline to a lagging log would share its index and term with
/// another entry. The addresses are only hints for finding peers; the next leader writes them to the log.
/// </summary>
internal sealed class AddressFile(string path)
{
    const string Head = "# Members that are elsewhere than the log says: id=address, and the address that it has. "
        + "Made by recover; goes when the log has them.";

    public IReadOnlyList<MovedMember> Moved { get; private set; } = Read(path);

    /// <summary>Reads the node's address file; null for a node without a data folder.</summary>
    /// <exception cref="RaftStorageException">The file cannot be read.</exception>
    public static AddressFile? Open(RaftSettings settings)
    {
        if (string.IsNullOrWhiteSpace(settings.DataDir)) return null;
        // Nodes with journals in a database may share a data folder. No id contains '~'.
        var folder = GroupFolder.PathOf(settings.DataDir, settings.GroupId);
        return new AddressFile(Path.Combine(folder, $"addresses~{settings.ClusterId}~{settings.NodeId}"));
    }

    /// <summary>Replaces the content, durably and atomically.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public void Store(IReadOnlyList<MovedMember> moved)
    {
        var folder = Path.GetDirectoryName(path)!;
        if (moved.Count > 0)
        {
            DurableFolder.Create(folder);
            var lines = moved.Select(member => $"{member.Id}={member.To} {member.From}").Prepend(Head);
            DurableFile.Replace(path, CheckedFile.Seal(lines));
        }
        else if (FileErrors.Exists(path))
        {
            DurableFolder.DeleteFile(path);
        }

        Moved = moved;
    }

    static MovedMember[] Read(string path)
    {
        try
        {
            if (!FileErrors.Exists(path)) return [];
            var (lines, _) = CheckedFile.ReadLines(File.ReadAllBytes(path));
            return [.. lines.Where(line => line[0] != '#').Select(Parse)];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or FormatException
            or InvalidDataException)
        {
            throw new RaftStorageException(
                $"The file {path}, with the new addresses of members, cannot be read: {unreadable.Message} Nothing was "
                + "changed. " + (unreadable is IOException
                    ? Remedies.OfReadError
                    : "Delete the file and run recover --addresses again."),
                unreadable);
        }
    }

    static MovedMember Parse(string line)
    {
        if (line.Split(' ') is not [var member, var from] || !RaftMember.IsAddress(from))
            throw new FormatException($"\"{line}\" is not id=address and the address before.");
        var (id, to) = RaftMember.Parse(member);
        return new MovedMember(id, from, to);
    }
}

namespace AkkaRaft.Storage;

/// <summary>One node of a group in a <see cref="LogStore"/>.</summary>
/// <param name="Owner">Cluster, group and node.</param>
/// <param name="Number">In each of its records: who empties the group's folder gets another one.</param>
internal sealed record LogGroup(string Owner, ulong Number)
{
    /// <summary>Whether its first record is durable: then the log must have something of it.</summary>
    public bool HasBegun { get; set; }

    /// <summary>Whether its folder says so, with a checksum.</summary>
    public bool IsMarked { get; set; }

    /// <summary>Offline work sees what is left of corrupt journals, though no node could start on them.</summary>
    public bool IsOffline { get; init; }

    /// <inheritdoc cref="VoteFile.Read(IDiskFolder)" />
    public Func<VoteCopy?> ReadVote { get; init; } = () => null;

    /// <summary>Called when its first record is durable, before anybody hears of that.</summary>
    /// <exception cref="IOException">That cannot be noted.</exception>
    public Action WhenBegun { get; init; } = () => { };
}

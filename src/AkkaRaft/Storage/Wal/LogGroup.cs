namespace AkkaRaft.Storage;

/// <summary>One node of a group in a <see cref="LogStore"/>.</summary>
/// <param name="Owner">Cluster, group and node.</param>
/// <param name="Number">The random id in each of its records. A node whose folder was emptied gets a new one.</param>
internal sealed record LogGroup(string Owner, ulong Number)
{
    /// <summary>Whether its first record is durable, so that the WAL must have data of it.</summary>
    public bool HasBegun { get; set; }

    /// <summary>Whether its <see cref="LogMarker" /> records that, with a checksum.</summary>
    public bool HasMarker { get; set; }

    /// <summary>Offline work may read what is left of corrupt journals, on which no node could start.</summary>
    public bool IsOffline { get; init; }

    /// <inheritdoc cref="VoteFile.Read(IDiskFolder)" />
    public Func<VoteCopy?> ReadVote { get; init; } = () => null;

    /// <summary>Called when its first record is durable, before that is acknowledged.</summary>
    /// <exception cref="IOException">The marker file cannot be written.</exception>
    public Action WhenBegun { get; init; } = () => { };
}

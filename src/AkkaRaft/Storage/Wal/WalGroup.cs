namespace AkkaRaft.Storage;

/// <summary>A node's registration with the WAL that its data folder shares (<see cref="WalStore"/>).</summary>
/// <param name="Owner">The node's ids, as "cluster/group/node".</param>
/// <param name="Number">The random id in each of its records. A node whose folder was emptied gets a new one.</param>
internal sealed record WalGroup(string Owner, ulong Number)
{
    /// <summary>Whether its first record is durable, so that the WAL must have data of it.</summary>
    public bool HasBegun { get; set; }

    /// <summary>Whether the marker file in the group's folder records that, with a checksum.</summary>
    public bool HasMarker { get; set; }

    /// <summary>Whether an offline tool opened it, which may read what is left of corrupt journals.</summary>
    public bool IsOffline { get; init; }

    /// <inheritdoc cref="VoteFile.Read(IDiskFolder)" />
    public Func<VoteCopy?> ReadVote { get; init; } = () => null;

    /// <summary>Called when its first record is durable, before that is acknowledged.</summary>
    /// <exception cref="IOException">The marker file cannot be written.</exception>
    public Action WhenBegun { get; init; } = () => { };

    /// <summary>Deletes the SQLite files that a migration to the WAL has left.</summary>
    /// <exception cref="IOException">They cannot be deleted.</exception>
    public Action DeleteMigrated { get; init; } = () => { };
}

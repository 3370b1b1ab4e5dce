using AkkaRaft.Storage;

namespace AkkaRaft.Model;

/// <summary>Never changes. Stored before the node's first handshake, with the configuration at index 0.</summary>
internal sealed record NodeIdentity(ClusterId Cluster, GroupId Group, NodeId Node, StorageId Storage,
    Configuration FirstConfiguration);

/// <summary>The content of a <see cref="VoteFile"/>; <paramref name="Group"/> is its number in the log.</summary>
internal sealed record VoteCopy(ulong Group, NodeIdentity Identity, TermChanged State);

using AkkaRaft.Storage;

namespace AkkaRaft.Model;

/// <summary>Who a node is, and its configuration at index 0. Stored once, before its first handshake.</summary>
internal sealed record NodeIdentity(ClusterId Cluster, GroupId Group, NodeId Node, StorageId Storage,
    Configuration FirstConfiguration);

/// <summary>The vote file's copy of identity, term and vote. <c>Group</c> is the group's number in the WAL.</summary>
internal sealed record VoteCopy(ulong Group, NodeIdentity Identity, TermChanged State);

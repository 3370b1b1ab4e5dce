using System.ComponentModel;

namespace AkkaRaft;

/// <summary>A node has replayed its journals and takes part in its group.</summary>
/// <param name="Node">The node.</param>
/// <param name="Address">Its <c>host:port</c>.</param>
/// <param name="LastEntry">The last entry of its log.</param>
/// <param name="Term">Its term.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftNodeReady(NodeId Node, string Address, EntryId LastEntry, Term Term);

/// <summary>A node has stopped.</summary>
/// <param name="Node">The node.</param>
/// <param name="Cause">The failure that stopped it; null if it stopped by request.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RaftNodeStopped(NodeId Node, Exception? Cause);

namespace AkkaRaft.Events;

/// <summary>
/// The node has another role (Raft 5.1). If it wins an election in one step, it still passes through each role.
/// </summary>
/// <param name="From">The role before.</param>
/// <param name="To">The role now.</param>
/// <param name="Term">The term now; zero while the node recovers.</param>
/// <param name="Reason">Why, as text.</param>
public sealed record RoleChanged(RaftRole From, RaftRole To, Term Term, string Reason) : RaftEvent;

/// <summary>The node knows another leader, or none any more (Raft 5.2).</summary>
/// <param name="Leader">The leader, perhaps this node; null for none.</param>
/// <param name="Term">Its term, or the one in which none is known.</param>
/// <param name="Address">Its <c>host:port</c>; null for none.</param>
public sealed record LeaderChanged(NodeId? Leader, Term Term, string? Address) : RaftEvent;

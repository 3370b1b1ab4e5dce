using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>The header of every message between nodes.</summary>
/// <param name="Cluster">Messages of another cluster are dropped and counted.</param>
/// <param name="Group">The sender's group.</param>
/// <param name="To">The receiver: an address may have passed to another node.</param>
/// <param name="From">The sender.</param>
/// <param name="FromStorage">Distinguishes a wiped node from its predecessor with the same id.</param>
/// <param name="FromAddress">Where replies go, <c>host:port</c>.</param>
/// <param name="Incarnation">A random number, new at each start of the sender.</param>
/// <param name="InitialMembers">
/// <see cref="Configuration.Fingerprint"/> of the configuration that the sender's cluster was bootstrapped with; 0 if
/// unknown. Nodes that were started with different lists are different clusters, whatever their names: together they
/// could undo what one of them acknowledged.
/// </param>
internal sealed record PeerHeader(
    ClusterId Cluster, GroupId Group, NodeId To, NodeId From, StorageId FromStorage, string FromAddress,
    ulong Incarnation, uint InitialMembers)
{
    /// <summary>
    /// The receiver's expected storage id, from the sender's configuration or the message that this answers; null for
    /// any.
    /// </summary>
    public StorageId? ToStorage { get; init; }

    /// <summary>
    /// The index of the sender's configuration, if that lists the sender with this storage id; else 0. A receiver whose
    /// newer configuration does not list it may ignore the sender.
    /// </summary>
    public LogIndex Configuration { get; init; }

    /// <summary>The sender's recovery epoch (<see cref="Configuration.RecoveryEpoch"/>).</summary>
    public ulong RecoveryEpoch { get; init; }

    /// <summary>The newest format that the sender reads (docs/internals/formats.md).</summary>
    public int HighestFormat { get; init; } = Formats.Newest;

    /// <summary>Whether the sender's log has data, which ties it to one history (recovery epoch).</summary>
    public bool HasData { get; init; }

    /// <summary>
    /// The sender has no history yet: it has bootstrapped no cluster, no configuration in its log names it, and it has
    /// no data.
    /// </summary>
    public bool IsNewcomer => InitialMembers == 0 && Configuration == LogIndex.Zero && !HasData;
}

/// <summary>Node to node: one of Raft's own messages, such as an append or a vote request.</summary>
internal sealed record PeerMessage(PeerHeader Header, RaftMessage Message) : IRaftWireMessage;

/// <summary>
/// Sent to peers when a node starts: Akka.Remote keeps a restarted peer's side gated for seconds, unless that peer
/// sends first. A reply is not answered again.
/// </summary>
internal sealed record Handshake(PeerHeader Header, bool IsReply) : IRaftWireMessage
{
    /// <summary>In a reply: what the receiver had confirmed to the sender before the receiver's last start.</summary>
    public Confirmed? Confirmed { get; init; }

    /// <summary>What the sender's state machine supports; null if not reported.</summary>
    public Capabilities? Capabilities { get; init; }

    /// <summary>The sender's release of AkkaRaft; null if not reported.</summary>
    public string? Release { get; init; }

    /// <summary>A hash of the sender's state machine and its libraries; 0 if not reported.</summary>
    public ulong Build { get; init; }

    /// <summary>Why the sender has failed, in its last message. For status reports only.</summary>
    public string? WhyStopped { get; init; }

    /// <summary>The latest runs of handlers in which the sender has died or hung as a leader.</summary>
    public IReadOnlyList<HandlerDeath> Deaths { get; init; } = [];

    public BuildState State { get; init; }
}

/// <summary>What a node reports of its build. The numbers are sent.</summary>
internal enum BuildState
{
    /// <summary>As from an <see cref="UnsupportedRelease"/>, whose nodes are refused.</summary>
    Unreported = 0,
    Serves = 1,
    Standby = 2,

    /// <summary>It runs steps or a trial, or is about to.</summary>
    InSteps = 3,

    /// <summary>It is in standby, and leading would not end that.</summary>
    Unfit = 4,
}

/// <summary>A run of a transactional handler in which a leader has died or hung.</summary>
/// <param name="Run">Identifies the request, firing or delivery, equally on every node.</param>
/// <param name="Handler">Names the command's type, and the timer if any. For logs and status reports only.</param>
internal readonly record struct HandlerDeath(long Run, string Handler)
{
    public const int MaxPerNode = 16;

    /// <summary>A hash of the name of the command's type; 0 if it is unknown.</summary>
    public long CommandType { get; init; }

    /// <summary>The last index that the node had applied before the run.</summary>
    public long Applied { get; init; }

    /// <summary>Whether the run was seen to hang. Otherwise its process may have been killed by chance.</summary>
    public bool HasStalled { get; init; }

    /// <summary>Whether the run has not ended yet. If it returns, its node withdraws the death.</summary>
    public bool MayReturn { get; init; }
}

/// <summary>What a node has acknowledged, and therefore must have stored.</summary>
internal sealed record Confirmed(Term Term)
{
    /// <summary>Whether the node voted for the sender in that term.</summary>
    public bool IsVote { get; init; }

    /// <summary>How far its log went in that term.</summary>
    public LogIndex Stored { get; init; }

    /// <summary>
    /// The node's <see cref="PeerHeader.Incarnation"/> that the reply is for; it acknowledged this before that start. A
    /// late reply may reach the next incarnation.
    /// </summary>
    public ulong Incarnation { get; init; }
}

/// <summary>
/// One heartbeat per interval between two processes, for all groups. It lists the sender's quiescent nodes, and
/// replaces their individual heartbeats (<see cref="Quiescence"/>).
/// </summary>
/// <param name="From">The process, <c>host:port</c>.</param>
/// <param name="Start">A random number, new at each start of the process.</param>
/// <param name="SentAt">By the sender's monotonic clock.</param>
/// <param name="Quiescent">The nodes' incarnations (<see cref="PeerHeader.Incarnation"/>).</param>
internal sealed record CoalescedHeartbeat(string From, ulong Start, TimeSpan SentAt, IReadOnlyList<ulong> Quiescent)
    : IRaftWireMessage;

/// <summary>
/// Sent to a node whose id has another storage id in the committed configuration of this index: its disk was wiped, its
/// id is used twice, or it was removed and its id reused (B71).
/// </summary>
internal sealed record IdentityRefused(PeerHeader Header, StorageId Storage, LogIndex Index) : IRaftWireMessage;

/// <summary>
/// Replaces a message that cannot be deserialized. It is counted, and logged once per kind; the connection stays open.
/// </summary>
internal sealed record UnreadableMessage(string Manifest, string Reason) : IRaftWireMessage;

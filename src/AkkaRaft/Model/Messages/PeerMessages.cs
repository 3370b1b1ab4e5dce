using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>The header of every message between nodes.</summary>
/// <param name="Cluster">Messages of another cluster are dropped and counted.</param>
/// <param name="Group">The sender's group.</param>
/// <param name="To">The receiver: an address may have passed to another node.</param>
/// <param name="From">The sender.</param>
/// <param name="FromStorage">Distinguishes a wiped node from its predecessor with the same id.</param>
/// <param name="FromAddress">Where replies go, <c>host:port</c>.</param>
/// <param name="Incarnation">Drawn at each start of the sender.</param>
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
    /// The receiver's storage, by the sender's configuration or by the message that this answers; null for any.
    /// </summary>
    public StorageId? ToStorage { get; init; }

    /// <summary>
    /// The index of the sender's configuration, if that names the sender with this storage; else 0. A receiver with a
    /// newer one that does not may ignore the sender.
    /// </summary>
    public LogIndex Configuration { get; init; }

    /// <summary>The sender's recovery epoch (<see cref="Configuration.RecoveryEpoch"/>).</summary>
    public ulong RecoveryEpoch { get; init; }

    /// <summary>The newest format that the sender reads (docs/formats.md).</summary>
    public int HighestFormat { get; init; } = Formats.First;

    /// <summary>The sender's log holds something, and so belongs to one history, whatever the members are.</summary>
    public bool HasData { get; init; }

    /// <summary>
    /// The sender has no history yet: it has bootstrapped no cluster, no configuration in its log names it, and it has
    /// no data.
    /// </summary>
    public bool IsNewcomer => InitialMembers == 0 && Configuration == LogIndex.Zero && !HasData;
}

internal sealed record PeerMessage(PeerHeader Header, RaftMessage Message) : IRaftWireMessage;

/// <summary>
/// Sent when a node starts: Akka.Remote keeps a restarted peer's side gated for seconds, unless that peer sends first.
/// A reply is not answered again.
/// </summary>
internal sealed record Handshake(PeerHeader Header, bool IsReply) : IRaftWireMessage
{
    /// <summary>In a reply: what the receiver had confirmed to the sender before the receiver's last start.</summary>
    public Confirmed? Confirmed { get; init; }

    /// <summary>Null if the sender does not say.</summary>
    public Capabilities? Capabilities { get; init; }

    /// <summary>Of AkkaRaft; null if the sender does not say.</summary>
    public string? Release { get; init; }

    /// <summary>In the last message of a node that has failed. For status reports only.</summary>
    public string? WhyStopped { get; init; }
}

/// <summary>What a node has acknowledged, and therefore must have stored.</summary>
internal sealed record Confirmed(Term Term)
{
    /// <summary>It voted for the sender in that term.</summary>
    public bool IsVote { get; init; }

    /// <summary>How far its log went in that term.</summary>
    public LogIndex Stored { get; init; }

    /// <summary>
    /// The incarnation before which it acknowledged this (<see cref="PeerHeader.Incarnation"/>): a late reply may reach
    /// the next one.
    /// </summary>
    public ulong Incarnation { get; init; }
}

/// <summary>
/// One heartbeat per interval between two processes, for all groups. It lists the sender's quiescent nodes, and
/// replaces their individual heartbeats (<see cref="Quiescence"/>).
/// </summary>
/// <param name="From">The process, <c>host:port</c>.</param>
/// <param name="Start">Drawn at each start of the process.</param>
/// <param name="SentAt">By the sender's monotonic clock.</param>
/// <param name="Quiescent">The nodes' incarnations (<see cref="PeerHeader.Incarnation"/>).</param>
internal sealed record CoalescedHeartbeat(string From, ulong Start, TimeSpan SentAt, IReadOnlyList<ulong> Quiescent)
    : IRaftWireMessage;

/// <summary>
/// Sent to a node whose id belongs to other storage, by the committed configuration of this index: its disk was wiped,
/// its name is used twice, or it was removed and its name given away (B71).
/// </summary>
internal sealed record IdentityRefused(PeerHeader Header, StorageId Storage, LogIndex Index) : IRaftWireMessage;

/// <summary>
/// Replaces a message that cannot be deserialized. It is counted, and logged once per kind; the connection stays open.
/// </summary>
internal sealed record UnreadableMessage(string Manifest, string Reason) : IRaftWireMessage;

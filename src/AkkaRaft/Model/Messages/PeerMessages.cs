using Akka.Event;
using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>What every message between nodes has besides itself.</summary>
/// <param name="Cluster">Messages of another cluster are dropped and counted.</param>
/// <param name="Group">The sender's group.</param>
/// <param name="To">The receiver: an address may have passed to another node.</param>
/// <param name="From">The sender.</param>
/// <param name="FromStorage">Tells a wiped node from the one that had its name.</param>
/// <param name="FromAddress">Where replies go, <c>host:port</c>.</param>
/// <param name="Incarnation">Drawn at each start of the sender.</param>
/// <param name="InitialMembers"><see cref="Configuration.Fingerprint"/> of the configuration that the sender's cluster was founded
/// with; 0 if unknown. Nodes that were started with different lists are different clusters, whatever their names:
/// together they could undo what one of them acknowledged.</param>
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

    /// <summary>That of the sender's history (<see cref="Configuration.RecoveryEpoch"/>).</summary>
    public ulong RecoveryEpoch { get; init; }

    /// <summary>The newest format that the sender reads (docs/formats.md).</summary>
    public int HighestFormat { get; init; } = Formats.First;

    /// <summary>The sender's log holds something, and so belongs to one history, whatever the members are.</summary>
    public bool HasData { get; init; }

    /// <summary>
    /// The sender has no history yet: it founded none, no configuration in its log names it, and it has no data.
    /// </summary>
    public bool IsNewcomer => InitialMembers == 0 && Configuration == LogIndex.Zero && !HasData;
}

internal sealed record PeerMessage(PeerHeader Header, RaftMessage Message) : IRaftWireMessage;

/// <summary>
/// Sent when a node starts: Akka.Remote keeps a restarted peer's side closed for seconds until that peer speaks first.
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

/// <summary>What a node must have stored, since it said so.</summary>
internal sealed record Confirmed(Term Term)
{
    /// <summary>It voted for the sender in that term.</summary>
    public bool IsVote { get; init; }

    /// <summary>How far its log went in that term.</summary>
    public LogIndex Stored { get; init; }

    /// <summary>
    /// The start before which it said so (<see cref="PeerHeader.Incarnation"/>): a late reply may reach the next one.
    /// </summary>
    public ulong Incarnation { get; init; }
}

/// <summary>
/// Each process tells the others in every heartbeat interval which of its nodes rest, whatever their groups are: that
/// takes the place of their heartbeats (<see cref="Quiescent"/>).
/// </summary>
/// <param name="From">The process, <c>host:port</c>.</param>
/// <param name="Start">Drawn at each start of the process.</param>
/// <param name="SentAt">By the sender's monotonic clock.</param>
/// <param name="Quiescent">The nodes' incarnations (<see cref="PeerHeader.Incarnation"/>).</param>
internal sealed record CoalescedHeartbeat(string From, ulong Start, TimeSpan SentAt, IReadOnlyList<ulong> Quiescent)
    : IRaftWireMessage;

/// <summary>
/// Told to a node whose name stands for other storage, by the committed configuration of this index: its disk was
/// wiped, its name is used twice, or it was removed and its name given away (B71).
/// </summary>
internal sealed record IdentityRefused(PeerHeader Header, StorageId Storage, LogIndex Index) : IRaftWireMessage;

/// <summary>It is counted, and logged once per kind; the connection lives on.</summary>
internal sealed record UnreadableMessage(string Manifest, string Reason) : IRaftWireMessage;

using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>
/// Auto-join: a node without a leader tells its peers whether it has data, and asks to be added. The header's receiver
/// is meaningless, since discovery gives addresses without node ids.
/// </summary>
internal sealed record JoinProbe(PeerHeader Header, bool IsReply, JoinReport Report) : IRaftWireMessage
{
    /// <summary>A bootstrap attempt to accept. Only the first of the initial members sends one.</summary>
    public BootstrapOffer? Offer { get; init; }

    /// <summary>In a reply: the leader's address.</summary>
    public string? Leader { get; init; }

    /// <summary>In the leader's reply: why it has not added the node.</summary>
    public string? Verdict { get; init; }
}

/// <summary>What a node has durably stored.</summary>
/// <param name="Data">Whether it has entries.</param>
/// <param name="RecoveryEpoch">
/// The recovery epoch of its entries; if it is empty, that of the attempt that it accepted last.
/// </param>
/// <param name="Attempts">How many bootstrap attempts it has accepted.</param>
/// <param name="Term">Its term.</param>
internal sealed record JoinReport(JoinData Data, ulong RecoveryEpoch, int Attempts, Term Term)
{
    public bool HasData => Data >= JoinData.Stored;
}

/// <summary>A bootstrap attempt, for a node that has accepted exactly <paramref name="After"/> attempts.</summary>
internal sealed record BootstrapOffer(Configuration Attempt, int After);

internal enum JoinData
{
    /// <summary>The node has no durable entry, but cannot accept a bootstrap attempt now.</summary>
    Unavailable,

    Empty,

    Stored,

    /// <summary>The node knows that an entry is committed.</summary>
    Committed,
}

using AkkaRaft.Protocol;

namespace AkkaRaft.Model;

/// <summary>
/// Auto-join: a node without a leader reports its data to its peers, and asks to be added. The header's receiver means
/// nothing, since discovery gives addresses without ids.
/// </summary>
internal sealed record JoinProbe(PeerHeader Header, bool IsReply, JoinReport Report) : IRaftWireMessage
{
    /// <summary>From the first initial member.</summary>
    public BootstrapOffer? Offer { get; init; }

    /// <summary>In a reply: the leader's address.</summary>
    public string? Leader { get; init; }

    /// <summary>In the leader's reply: why it has not added the node.</summary>
    public string? Verdict { get; init; }
}

/// <summary>What a storage durably holds.</summary>
/// <param name="Data">Whether it has entries.</param>
/// <param name="History">
/// The recovery epoch of its entries; if it is empty, that of the attempt that it accepted last.
/// </param>
/// <param name="Attempts">How many bootstrap attempts it has accepted.</param>
/// <param name="Term">Its term.</param>
internal sealed record JoinReport(JoinData Data, ulong History, int Attempts, Term Term)
{
    public bool HasData => Data >= JoinData.Stored;
}

/// <summary>A bootstrap attempt, for a node that has accepted exactly <paramref name="After"/> attempts.</summary>
internal sealed record BootstrapOffer(Configuration Attempt, int After);

internal enum JoinData
{
    /// <summary>It cannot accept a bootstrap now, and has no durable entry either.</summary>
    Unavailable,

    Empty,

    Stored,

    /// <summary>It knows that an entry is committed.</summary>
    Committed,
}

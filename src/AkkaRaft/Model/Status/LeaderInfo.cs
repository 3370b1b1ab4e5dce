namespace AkkaRaft;

/// <summary>The leader of a term.</summary>
/// <param name="Term">The term.</param>
/// <param name="Node">The leader.</param>
/// <param name="Address">Its <c>host:port</c>.</param>
public sealed record LeaderInfo(Term Term, NodeId Node, string Address)
{
    /// <summary>As in <c>2=127.0.0.1:4052 (term 7)</c>.</summary>
    public override string ToString() => $"{Node}={Address} (term {Term})";
}

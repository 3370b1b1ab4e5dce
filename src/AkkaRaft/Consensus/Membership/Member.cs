namespace AkkaRaft.Consensus;

/// <summary>A node in a configuration. The address is Akka.Remote's public-hostname:public-port.</summary>
internal sealed record Member(NodeId Id, string Address)
{
    /// <summary>
    /// Its disk's id; null until a leader has seen it. Then the same node id on another disk is another node (B71).
    /// </summary>
    public StorageId? Storage { get; init; }

    /// <summary>The leader makes this learner a voter as soon as it has caught up (thesis 4.2.1).</summary>
    public bool PromoteWhenCaughtUp { get; init; }

    /// <summary>An upper bound of its bytes on the wire.</summary>
    public int Size => Id.Value.Length + Address.Length + (Storage is null ? 0 : 34) + 10;

    public override string ToString() => $"{Id}={Address}";
}

namespace AkkaRaft.Benchmarks.Contenders.Libraries;

/// <summary>A node of a Raft library that has no protocol for clients. <see cref="ValueServer"/> adds one.</summary>
internal interface IReplica
{
    KeptValues Values { get; }

    /// <summary>Completes when the command is committed. It is four bytes of key, then the value.</summary>
    ValueTask Replicate(byte[] command);

    /// <summary>Completes when <see cref="Values"/> may be read.</summary>
    ValueTask ReadBarrier();

    ValueTask<NodeStanding> Standing();

    /// <summary>Clients that look for the leader expect refusals, so these are not logged.</summary>
    bool IsRefusal(Exception problem);
}

using AkkaRaft.Storage;

namespace AkkaRaft.Node;

/// <summary>Why a part wants its node to leave the protocol. See <see cref="ActiveNode.RequestExit"/>.</summary>
internal abstract record NodeExit
{
    /// <summary>The node cannot continue.</summary>
    public sealed record Stop(Exception Cause) : NodeExit;

    /// <summary>The storage is intact, but the machine's state is not: the node restores it and replays.</summary>
    public sealed record Replay(string Why) : NodeExit;

    /// <summary>The node restarts from its storage. A leader first hands over, and runs on until then.</summary>
    public sealed record StorageFault(NodeFault Fault) : NodeExit;
}

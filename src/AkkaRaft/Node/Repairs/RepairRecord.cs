using AkkaRaft.Journals;

namespace AkkaRaft.Node;

/// <summary>What a node knows of its repairs; it outlives the starts of its journals.</summary>
internal sealed class RepairRecord
{
    /// <summary>A start may find the vote, the log and the snapshot corrupt one after the other.</summary>
    const int MaxInARow = 4;

    int _inARow;

    /// <summary>Corrupt data that this process has found.</summary>
    public long Faults { get; private set; }

    /// <summary>The last of them; null also if an earlier process began the repair in progress.</summary>
    public NodeFault? LastFault { get; private set; }

    /// <summary>The log as it was in memory when the node left the protocol over a fault.</summary>
    public RecoveredLog? Remembered { get; private set; }

    /// <summary>As last given to the term journal.</summary>
    public RepairBasis? Basis { get; set; }

    public void Found(NodeFault fault) => (Faults, LastFault) = (Faults + 1, fault);

    /// <summary>All of it: the writes in flight would have completed.</summary>
    public void Remember(RaftLog log) => Remembered =
        new RecoveredLog(log.Base, log.Slice(log.Base.Index.Next, log.Last.Index, int.MaxValue, long.MaxValue), false);

    /// <summary>False if the storage does not seem to keep what is written.</summary>
    public bool Rewrote() => ++_inARow <= MaxInARow;

    public void Joined(RepairBasis? basis) => (Basis, Remembered, _inARow) = (basis, null, 0);
}

namespace AkkaRaft.Consensus;

/// <summary>A snapshot transfer to one peer: a sliding window of bytes, with go-back-N retransmission.</summary>
internal sealed class OutgoingSnapshot(TransferId transfer, StoredSnapshot snapshot, TimeSpan now)
{
    long? _lastGap;

    public TransferId Transfer => transfer;

    public StoredSnapshot Snapshot => snapshot;

    /// <summary><see cref="NodeState.BytesFed"/> when it began.</summary>
    public long BytesFedBefore { get; init; }

    /// <summary>Up to here the peer has stored it.</summary>
    public long Acknowledged { get; private set; }

    public long Sent { get; private set; }

    /// <summary>When the peer last stored more, or was last probed.</summary>
    public TimeSpan LastProgress { get; private set; } = now;

    public bool HasMore => Sent < snapshot.Length;

    public int SendNext(int maxBytes)
    {
        var length = (int)Math.Min(maxBytes, snapshot.Length - Sent);
        Sent += length;
        return length;
    }

    public void Stored(long upTo, TimeSpan at)
    {
        if (upTo <= Acknowledged) return;
        Acknowledged = upTo;
        Sent = Math.Max(Sent, upTo);
        LastProgress = at;
    }

    /// <summary>
    /// Rewinds once for each gap. A peer that has missed the first chunk reports that gap for every other chunk of the
    /// window, and each report would send the whole window again. If the retransmission is lost too, the timeout
    /// rewinds the transfer.
    /// </summary>
    public void RewindToGap(TimeSpan at)
    {
        if (_lastGap == Acknowledged) return;
        Rewind(at);
        _lastGap = Acknowledged;
    }

    /// <summary>Rewinds to retransmit all unacknowledged bytes.</summary>
    public void Rewind(TimeSpan at)
    {
        _lastGap = null;
        Sent = Acknowledged;
        LastProgress = at;
    }
}

namespace AkkaRaft.Node;

/// <summary>
/// Proposals, reads and snapshots that the node asks its core for itself. Each ends with one effect, which goes to its
/// owner. Their ids are negative; those of <see cref="ClientRequests"/> are positive.
/// </summary>
internal sealed class OwnRequests
{
    readonly Dictionary<long, Action<Effect>?> _owners = [];
    long _last;

    /// <param name="onOutcome">Runs within a step of the core, so it must not begin another one.</param>
    /// <returns>The id for the core.</returns>
    public long Add(Action<Effect>? onOutcome)
    {
        _owners.Add(--_last, onOutcome);
        return _last;
    }

    /// <returns>False if the effect ends none of these requests.</returns>
    public bool TryEnd(Effect effect)
    {
        var id = effect switch
        {
            ProposalAppended appended => appended.ProposalId,
            ProposalRefused refused => refused.ProposalId,
            ReadReady ready => ready.ReadId,
            ReadRefused refused => refused.ReadId,
            SnapshotRequestEnded ended => ended.RequestId,
            _ => 0,
        };
        if (id >= 0) return false;
        if (_owners.Remove(id, out var owner)) owner?.Invoke(effect);
        return true;
    }
}

namespace AkkaRaft.Node;

/// <summary>Keeps the transfers that a node begins by itself rare, because each one holds up all requests.</summary>
/// <param name="firstPause">Several times as long as a failed transfer blocks writes.</param>
internal sealed class TransferBackoff(TimeSpan firstPause)
{
    const int MaxDoublings = 10;

    static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(10);

    Transfer? _last;

    /// <summary>The time of the last transfer; null if there was none, or it is forgotten.</summary>
    public TimeSpan? LastAt => _last?.At;

    /// <summary>1 at first. It doubles with each transfer in a row for this reason.</summary>
    public int FactorOf(PlacementReason reason) => 1 << Math.Min(RepeatsOf(reason), MaxDoublings);

    /// <summary>Whether the last transfer was for this reason, and another node has led since.</summary>
    public bool HasLeftFor(PlacementReason reason, Term term) => RepeatsOf(reason) > 0 && _last!.Term != term;

    public bool Allows(PlacementReason reason, Term term, TimeSpan now)
    {
        if (_last is not { } last || KindOf(reason) < last.Kind) return true;
        // The last transfer has succeeded. Deferred work waits for this one, and BuildHandover bounds their number.
        if (reason == PlacementReason.NeededBuild && term != last.Term) return true;
        return now - last.At >= PauseBefore(reason);
    }

    public void OnTransfer(PlacementReason reason, Term term, TimeSpan now) =>
        _last = new Transfer(KindOf(reason), RepeatsOf(reason) + 1, term, now);

    /// <summary>The reason has ended, so its next occurrence starts over.</summary>
    public void Forget(PlacementReason reason)
    {
        if (RepeatsOf(reason) > 0) _last = null;
    }

    // A leader that cannot serve must keep trying. Priority and load wait for their target instead (LeaderBalancing).
    TimeSpan PauseBefore(PlacementReason reason)
    {
        if (reason != PlacementReason.WrongClock) return firstPause;
        var pause = firstPause * Math.Max(1, FactorOf(reason) / 2);
        return pause < LongestPause ? pause : LongestPause;
    }

    int RepeatsOf(PlacementReason reason) => _last?.Kind == KindOf(reason) ? _last.Repeats : 0;

    // A target that fails whenever it leads does so whether it was chosen for its priority or for its load.
    static PlacementReason KindOf(PlacementReason reason) =>
        reason == PlacementReason.Load ? PlacementReason.Priority : reason;

    sealed record Transfer(PlacementReason Kind, int Repeats, Term Term, TimeSpan At);
}

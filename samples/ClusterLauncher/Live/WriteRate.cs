namespace AkkaRaft.Samples.ClusterLauncher.Live;

internal sealed class WriteRate
{
    static readonly TimeSpan s_window = TimeSpan.FromSeconds(1.1);

    readonly Queue<(TimeSpan At, long Applied)> _window = new();
    Term? _leads;
    long _inherited;

    /// <summary>Null for a follower, whose catch-up would look like writes.</summary>
    public double? PerSecond { get; private set; }

    public void Learn(RaftStatus? status, TimeSpan now)
    {
        if (status is not { Role: RaftRole.Leader })
        {
            _leads = null;
            PerSecond = null;
            return;
        }

        if (_leads != status.Term)
        {
            _leads = status.Term;
            // A new leader first applies older entries.
            _inherited = status.LastEntry.Index.Value;
            _window.Clear();
        }

        var applied = Math.Max(status.AppliedIndex.Value, _inherited);
        _window.Enqueue((now, applied));
        while (now - _window.Peek().At > s_window) _window.Dequeue();
        var (at, before) = _window.Peek();
        PerSecond = now > at ? (applied - before) / (now - at).TotalSeconds : 0;
    }
}

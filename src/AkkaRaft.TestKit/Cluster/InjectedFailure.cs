namespace AkkaRaft.TestKit.Cluster;

/// <summary>
/// A handler that throws on one replica only. From that entry on its machine has another state than the others, which
/// is harmless as long as the node does not use it. So the invariants see what the machine has done only when the node
/// counts that entry as applied, and never if the node discards the machine first.
/// </summary>
internal sealed class InjectedFailure
{
    readonly List<Action> _checks = [];

    public bool IsArmed { get; set; }

    /// <summary>The entry that has failed, until the node counts it as applied.</summary>
    public LogIndex? Pending { get; private set; }

    public IOException At(LogIndex index)
    {
        (IsArmed, Pending) = (false, index);
        return new IOException("The simulation has injected this failure on one replica.");
    }

    /// <summary>For a leader's evaluation. All replicas apply that failure, so nothing is pending.</summary>
    public IOException InTransaction()
    {
        IsArmed = false;
        return new IOException("The simulation has injected this failure on the leader.");
    }

    public void Check(Action invariants)
    {
        if (Pending is null) invariants();
        else _checks.Add(invariants);
    }

    public void OnApplied(LogIndex upTo)
    {
        if (!(upTo >= Pending)) return;
        foreach (var check in _checks) check();
        Discard();
    }

    public void Discard()
    {
        Pending = null;
        _checks.Clear();
    }
}

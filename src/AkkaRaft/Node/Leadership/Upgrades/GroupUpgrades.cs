namespace AkkaRaft.Node;

/// <summary>
/// A leader's part in a rolling upgrade: it appends an "agreement", an entry with the command types and state machine
/// version that all members support.
/// </summary>
internal sealed class GroupUpgrades(ActiveNode node, LeaderWrites writes, Agreement agreement, KeyRecorder keys,
    LeaderMigration migration)
{
    /// <summary>Proposes an agreement if all members have gained a capability, or if tables have new keys.</summary>
    public void Agree()
    {
        var state = node.State;
        if (!writes.MayPropose || migration.IsUnderWay) return;
        // New commands and versions may use what the next format brings, so the switch comes first.
        if (FormatSwitch.IsPending(state)) return;
        // A build in standby must leave no trace, such as the keys of its new tables.
        if (node.Condition.IsStandby) return;

        var gained = agreement.ToPropose(state.Configuration, state.Term, MaxVersion());
        // The first agreement must list the commands, because from then on the group accepts no others.
        if (gained is not null || agreement.Agreed is not null) gained = keys.AddTo(gained, state.Term);
        if (gained is not null) writes.Propose(gained);
    }

    public void RecordNewKeys()
    {
        if (agreement.Agreed is not null && keys.IsDue(node.State.Term)) Agree();
    }

    /// <summary>Adds what a deployment waits for.</summary>
    public RaftStatus AddTo(RaftStatus status)
    {
        List<string> heldUp = [];
        if (FormatSwitch.HeldUp(node.State) is { } why) heldUp.Add(why);
        heldUp.AddRange(agreement.Blocked(node.State.Configuration));
        if (migration.HeldUp is { } waiting) heldUp.Add(waiting);
        return status with { Upgrade = status.Upgrade! with { HeldUp = heldUp } };
    }

    /// <summary>
    /// The steps of the versions that are agreed here run on each node. That ends with the switch to transactions:
    /// later versions belong to <see cref="LeaderMigration"/>.
    /// </summary>
    int MaxVersion()
    {
        if (writes.AreEvaluated) return agreement.Version;
        return Math.Max(agreement.Version, agreement.TransactionsSince ?? int.MaxValue);
    }
}

namespace AkkaRaft.Consensus;

/// <summary>
/// Forced recovery. After the permanent loss of a majority, which Raft cannot repair, an operator makes one survivor
/// the only voter. Entries that only the lost nodes had are gone, and all of the survivor's entries count as committed.
/// So the new configuration has a recovery epoch that fences out the nodes that still have the old one.
/// </summary>
internal static class ManualRecovery
{
    /// <summary>How far the term jumps: beyond the lost nodes' reach, so that entry ids never collide.</summary>
    public const long TermsAhead = 1_000_000;

    /// <summary>
    /// The entry that makes the survivor the only voter. The other <paramref name="survivors"/> come back empty, as
    /// learners that vote when they have caught up.
    /// </summary>
    /// <exception cref="ArgumentException">This node is not listed, or a listed node is not a member.</exception>
    public static ConfigurationEntry Plan(NodeState state, IReadOnlyCollection<NodeId> survivors, ulong epoch,
        DateTimeOffset now)
    {
        Invariant.Holds(epoch != 0 && epoch != state.Configuration.RecoveryEpoch && state.Storage is not null);
        if (!survivors.Contains(state.Self))
            throw new ArgumentException($"Node {state.Self}, whose data this is, is not among the survivors "
                + $"({string.Join(", ", survivors)}). Nothing was changed. Name it too.", nameof(survivors));
        if (state.Configuration.Find(state.Self) is null)
        {
            throw new ArgumentException($"By its own log node {state.Self} is not a member of the group "
                + $"({string.Join(", ", state.Configuration.Members)}): it was removed, or was not added yet. Nothing "
                + "was changed. Recover on a member.", nameof(survivors));
        }

        if (survivors.FirstOrDefault(id => state.Configuration.Find(id) is null) is { Value: not null } unknown)
        {
            throw new ArgumentException($"Node {unknown} is not a member in this node's log "
                + $"({string.Join(", ", state.Configuration.Members)}). Nothing was changed. Recover without it, and "
                + "add it afterwards.", nameof(survivors));
        }

        var self = state.Configuration.Find(state.Self)! with { Storage = state.Storage, PromoteWhenCaughtUp = false };
        // With their old storage ids they would be the old members: they come back as new ones.
        var others = survivors.Distinct().Where(id => id != state.Self)
            .Select(id => state.Configuration.Find(id)! with { Storage = null, PromoteWhenCaughtUp = true });
        var last = state.Log.Last;
        var stamp = DateTimeOffset.FromUnixTimeMilliseconds(now.ToUnixTimeMilliseconds());
        if (last.Index != state.Log.Base.Index && state.Log[last.Index].Time > stamp)
            stamp = state.Log[last.Index].Time;
        var term = new Term(state.Term.Value + TermsAhead);
        return new ConfigurationEntry(new EntryId(last.Index.Next, term), stamp,
            new Configuration([self], others) { RecoveryEpoch = epoch, Removed = state.Configuration.Removed })
            { Moment = state.LastMoment };
    }
}

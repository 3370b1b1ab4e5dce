namespace AkkaRaft.Node;

/// <summary>
/// Where the order of a node's features matters, and why. <see cref="NodeFeatures"/> registers them in one order for
/// all hooks, and a test checks that order against these constraints.
/// </summary>
internal static class FeatureOrder
{
    public static IEnumerable<OrderConstraint> Constraints =>
    [
        OrderConstraint.Between<HistoryTracker, PeerTraffic>(nameof(INodeFeature.Start),
            "The first handshakes must carry the history of this node's configuration."),
        OrderConstraint.Between<AutoJoin, PeerTraffic>(nameof(INodeFeature.Start),
            "The first handshakes must carry the history of a bootstrap attempt that this node has accepted."),

        OrderConstraint.Between<PendingWrites, ApplyDriver>(nameof(INodeFeature.OnApplied),
            "Clients get their results before the core's step. That step may end the leadership, and every write that "
            + "is unanswered by then ends with an unknown outcome."),
        OrderConstraint.Between<GroupUpgrades, ApplyDriver>(nameof(INodeFeature.OnApplied),
            "It adopts the batch's agreement and format before the core's step, whose effects may depend on them."),
        OrderConstraint.First<ApplyDriver>(nameof(INodeFeature.OnApplied),
            "It steps the core, so the other features see the new applied index.",
            typeof(GroupUpgrades), typeof(PendingWrites)),

        OrderConstraint.Last<SnapshotTraffic>(nameof(INodeFeature.OnRestored),
            "It steps the core, which may then apply further entries. All others must have adopted the new state."),

        .. DeterministicReplica.Order,
        OrderConstraint.Between<MachineHealth, MachineOutput>(nameof(INodeFeature.AfterMessage),
            "Safety: the core must know that the state is suspect before output of that state is released. Otherwise "
            + "PendingReads would send an answer from that state."),
        .. new[]
        {
            typeof(ArchiveFeed), typeof(FragmentFeed), typeof(StateChecks), typeof(NodeActions),
            typeof(LeaderMigration), typeof(IndexUpkeep), typeof(PlacementHooks),
        }.Select(later => new OrderConstraint(nameof(INodeFeature.AfterMessage), typeof(MachineOutput), later,
            "It acts on the output that has just been released. In an idle group, the next message may come late.")),
        OrderConstraint.Between<LeaderMigration, PlacementHooks>(nameof(INodeFeature.AfterMessage),
            "The peers must learn that this node is in the steps before a step can end its process."),
        OrderConstraint.Last<LeaderEvaluation>(nameof(INodeFeature.AfterMessage),
            "Its batch takes what all other features have proposed.", typeof(ClientTraffic)),
        OrderConstraint.Last<ClientTraffic>(nameof(INodeFeature.AfterMessage),
            "It sends the replies that all other features have produced."),

        OrderConstraint.Between<GroupUpgrades, IndexUpkeep>(nameof(INodeFeature.AddTo),
            "It adds to the list of what a deployment holds up."),
        OrderConstraint.Between<GroupUpgrades, PlacementHooks>(nameof(INodeFeature.AddTo),
            "It adds to the list of what a deployment holds up."),
        OrderConstraint.Between<NodeActions, ExtraSnapshots>(nameof(INodeFeature.DelayStop),
            "The outbox appends its last entries before the final snapshot is taken, so that snapshot covers them."),
        OrderConstraint.Last<ClientTraffic>(nameof(INodeFeature.Close),
            "It sends the replies with which all other features have ended their requests."),
    ];
}

/// <summary>Requires that one feature's hook runs before another's.</summary>
/// <param name="Hook">The name of a method of <see cref="INodeFeature"/>.</param>
/// <param name="Earlier">Null for every other feature that has this hook.</param>
/// <param name="Later">Likewise.</param>
/// <param name="Reason">What the order achieves.</param>
/// <param name="Exempt">The features that "every other" does not include.</param>
internal sealed record OrderConstraint(string Hook, Type? Earlier, Type? Later, string Reason, params Type[] Exempt)
{
    public static OrderConstraint Between<TEarlier, TLater>(string hook, string reason) =>
        new(hook, typeof(TEarlier), typeof(TLater), reason);

    public static OrderConstraint First<T>(string hook, string reason, params Type[] exempt) =>
        new(hook, typeof(T), null, reason, exempt);

    public static OrderConstraint Last<T>(string hook, string reason, params Type[] exempt) =>
        new(hook, null, typeof(T), reason, exempt);
}

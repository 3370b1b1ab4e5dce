namespace AkkaRaft.Node;

/// <summary>Why a leader hands over by itself. The most urgent reason comes first.</summary>
internal enum PlacementReason
{
    SuspectState,
    Stall,
    Standby,
    NeededBuild,
    WrongClock,
    Priority,
    Load,
}

/// <summary>The decision to transfer the leadership.</summary>
internal readonly record struct Handover(NodeId To, PlacementReason Because);

/// <summary>Decides who should lead. It is a pure function, which <see cref="LeaderPlacement"/> carries out.</summary>
/// <remarks>
/// A leader should be able to serve, have the build that its work needs, have a right clock, have the highest priority,
/// and share the load, in that order. No rule moves the leadership to where an earlier one would move it away again.
/// So it comes to rest when the facts do.
/// </remarks>
internal static class PlacementPolicy
{
    /// <summary>With a difference of one, a move would call for its own reversal.</summary>
    const int LeastLoadDifference = 2;

    /// <param name="leader">The node that leads.</param>
    /// <param name="members">The voters that could lead, the best first.</param>
    /// <returns>Null if the leader stays.</returns>
    public static Handover? Decide(LeaderFacts leader, IReadOnlyList<MemberFacts> members)
    {
        if (leader.IsSuspect) return To(AnyHealthy(members), PlacementReason.SuspectState);
        if (leader.IsStalled) return To(AnyHealthy(members), PlacementReason.Stall);
        if (leader.IsInStandby)
            return To(SuccessorOfStandby(members, leader.OthersMayMigrate), PlacementReason.Standby);
        if (leader.NeedsBuildOf is { } needed) return new Handover(needed, PlacementReason.NeededBuild);

        // From here on the leader can do its work, so a transfer must not interrupt any.
        if (leader.IsBusy) return null;
        if (leader.HasWrongClock && WithRightClock(leader, members) is { } punctual)
            return new Handover(punctual.Id, PlacementReason.WrongClock);
        return leader.MayRebalance ? Rebalance(leader, members) : null;
    }

    /// <summary>A member that serves, or else one that may end the standby by a migration.</summary>
    public static MemberFacts? SuccessorOfStandby(IReadOnlyList<MemberFacts> members, bool othersMayMigrate)
    {
        if (members.FirstOrDefault(member => member.HasAnswered && Serves(member)) is { } serving) return serving;
        if (!othersMayMigrate) return null;
        // A member in standby reports a healthy machine only if it may migrate.
        return members.FirstOrDefault(member => member is { HasAnswered: true, State: BuildState.Standby });
    }

    static MemberFacts? AnyHealthy(IReadOnlyList<MemberFacts> members) =>
        members.FirstOrDefault(member => member.HasAnswered);

    // Handlers store the time of the leader's clock.
    static MemberFacts? WithRightClock(LeaderFacts leader, IReadOnlyList<MemberFacts> members)
    {
        var candidates = members.Where(member => member is { IsFit: true, HasRightClock: true } && Serves(member));
        // The leadership has come back because some work needs this build, and would do so again.
        if (leader.WasHandedBack) candidates = candidates.Where(member => member.RunsSameBuild);
        return candidates.FirstOrDefault();
    }

    static Handover? Rebalance(LeaderFacts leader, IReadOnlyList<MemberFacts> members)
    {
        // During a deployment, the leadership must stay with the build to which a request or an operator has moved it.
        var fit = members.Where(member => member is { IsFit: true, RunsSameBuild: true }).ToList();
        // A preferred voter that has not settled yet is awaited, or the leadership would move twice.
        var highest = fit.Select(member => member.Priority).Append(leader.Priority).Max();
        var leastBusy = fit.Where(member => member.IsSettled && member.Priority == highest)
            .MinBy(member => (member.GroupsLed ?? int.MaxValue, member.Id));
        if (leastBusy is null) return null;
        if (highest > leader.Priority) return new Handover(leastBusy.Id, PlacementReason.Priority);
        if (leader.GroupsLed - leastBusy.GroupsLed >= LeastLoadDifference)
            return new Handover(leastBusy.Id, PlacementReason.Load);
        return null;
    }

    static bool Serves(MemberFacts member) => member.State <= BuildState.Serves;

    static Handover? To(MemberFacts? member, PlacementReason reason) =>
        member is null ? null : new Handover(member.Id, reason);
}

namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Plans membership changes regardless of other faults: impossible changes have no effect. No necessary disk is lost.
/// </summary>
internal sealed class MembershipPlanner(SimulationRandom random, int nodes, TimeSpan duration, bool changes, bool wipes)
    : Planner(random, nodes, duration)
{
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan()
    {
        // Changes need a leader.
        var first = Milliseconds(500, 2500);
        if (changes)
        {
            for (var at = first; at < Duration; at += Milliseconds(20, 1500))
                yield return Change(at);
        }

        if (!wipes) yield break;
        for (var at = first + Share(0.05, 0.3); at < Duration; at += Share(0.2, 0.5)) yield return Wipe(at);
    }

    IReadOnlyList<PlannedAction> Change(TimeSpan at)
    {
        var node = AnyNode();
        switch (Random.Between(0, 9))
        {
            case 0 or 1 or 2:
                return [Add(at, node, learner: Random.Chance(0.3))];
            case 3:
                return [Of(at, $"RemoveMember({node})", cluster => cluster.RemoveMember(node), node)];
            case 4 or 5:
                return [Of(at, $"SwitchRole({node})", cluster => cluster.SwitchRole(node), node)];
            case 6 or 7:
                var by = AnyNode();
                var ready = at + Milliseconds(100, 1500);
                return [Add(at, by, learner: true),
                    Of(ready, $"ReplaceMember({node}, by: {by})", cluster => cluster.ReplaceMember(node, by),
                        node, by)];
            default:
                return [Set(at)];
        }
    }

    PlannedAction Add(TimeSpan at, int node, bool learner) =>
        Of(at, $"AddMember({node}{(learner ? ", learner: true" : "")})",
            cluster => cluster.AddMember(node, learner), node);

    PlannedAction Set(TimeSpan at)
    {
        int[] all = [.. Enumerable.Range(1, Nodes).OrderBy(_ => Random.Fraction())];
        var voting = Random.Between(1, Math.Min(5, Nodes));
        int[] voters = [.. all.Take(voting).Order()];
        int[] rest = [.. all.Skip(voting)];
        int[] learners = [.. rest.Where(_ => Random.Chance(0.3)).Order()];
        int[] promote = [.. rest.Except(learners).Where(_ => Random.Chance(0.4)).Order()];
        var joint = Random.Chance(0.3);
        var code = $"ChangeMembers([{string.Join(", ", voters)}], learners: [{string.Join(", ", learners)}], "
            + $"promote: [{string.Join(", ", promote)}]{(joint ? ", joint: true" : "")})";
        return Of(at, code, cluster => cluster.ChangeMembers(voters, learners, promote, joint), all);
    }

    /// <summary>An operator removes the node, starts it empty and adds it again.</summary>
    IReadOnlyList<PlannedAction> Wipe(TimeSpan at)
    {
        var node = AnyNode();
        var back = at + Milliseconds(1, 1500);
        var removed = back + Milliseconds(1, 2500);
        var empty = removed + Milliseconds(300, 1500);
        return
        [
            Of(at, $"WipeDisk({node})", cluster => cluster.WipeDisk(node), node) with { WipesDisk = true },
            Restart(back, node),
            Of(removed, $"RemoveMember({node})", cluster => cluster.RemoveMember(node), node),
            Of(empty, $"StartEmpty({node})", cluster => cluster.StartEmpty(node), node),
            Add(empty + Milliseconds(1, 1000), node, learner: Random.Chance(0.2)),
        ];
    }
}

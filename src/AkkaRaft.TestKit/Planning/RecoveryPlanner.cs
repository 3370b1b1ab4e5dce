namespace AkkaRaft.TestKit.Planning;

/// <summary>
/// Plans recoveries: a majority is lost permanently, the survivor may lag, and the others return empty, some with old
/// data first.
/// </summary>
internal sealed class RecoveryPlanner(SimulationRandom random, int nodes, TimeSpan duration)
    : Planner(random, nodes, duration)
{
    public IEnumerable<IReadOnlyList<PlannedAction>> Plan()
    {
        // A single node leaves no survivor.
        if (Nodes == 1) yield break;
        var (at, survivor) = (Share(0.15, 0.6), AnyNode());
        yield return Recover(at, survivor);
        // Perhaps before the others are back; a node still away cannot be the survivor.
        if (Random.Chance(0.4)) yield return Recover(at + Share(0.05, 0.4), Random.Chance(0.5) ? survivor : AnyNode());
    }

    IReadOnlyList<PlannedAction> Recover(TimeSpan lost, int survivor)
    {
        int[] others = [.. Enumerable.Range(1, Nodes).Where(node => node != survivor)];
        var actions = new List<PlannedAction>();
        if (Random.Chance(0.6))
        {
            // The others commit without the survivor: that is lost.
            var cut = lost - (Share(0.02, 0.15) * Random.Fraction());
            actions.Add(Isolate(cut, survivor));
            actions.Add(Heal(lost));
        }

        foreach (var node in others.Where(_ => Random.Chance(0.8)))
            actions.Add(Crash(lost, node));
        var recovered = lost + Milliseconds(0, 2000);
        int[] known = [.. others.Where(_ => Random.Chance(0.3))];
        var code = $"RecoverFrom({string.Join(", ", known.Prepend(survivor))})";
        var recovery = Of(recovered, code, cluster => cluster.RecoverFrom(survivor, known), [survivor, .. known]);
        actions.Add(recovery with { Recovers = true });
        foreach (var node in others) actions.AddRange(Return(node, recovered));
        return [.. actions.OrderBy(action => action.At)];
    }

    IEnumerable<PlannedAction> Return(int node, TimeSpan recovered)
    {
        var at = recovered + Milliseconds(1, 4000);
        if (Random.Chance(0.5))
        {
            // It first returns with its obsolete data.
            var back = recovered + ((at - recovered) * Random.Fraction());
            yield return Restart(back, node);
        }

        yield return Of(at, $"StartAnew({node})", cluster => cluster.StartAnew(node), node);
        // Adding needs a leader with no other change in progress, so it is retried.
        for (var tries = 3; tries > 0; tries--)
        {
            at += Milliseconds(1, 1000);
            yield return Of(at, $"AddMember({node})", cluster => cluster.AddMember(node), node);
        }
    }
}

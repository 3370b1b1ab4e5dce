namespace AkkaRaft.TestKit.Invariants;

/// <summary>
/// A transactional handler runs only on a state that its build fits: after its last <c>Migration</c>, and not in a
/// version that it lacks. A command also needs its build's schema on record, because the next build is judged by that.
/// </summary>
internal sealed class HandlersFitState : ClusterInvariant
{
    public override string Name => "Handlers Fit State";

    public override string Section => "docs/upgrades.md";

    public override void OnRunBegins(NodeView node, HandlerSetting run, ClusterView cluster)
    {
        Holds(run.Version == run.Newest, cluster,
            $"{node} runs a handler in version {run.Version}, and its build serves only version {run.Newest}");
        Holds(run.Unrecorded is null, cluster,
            $"{node} runs a command, and the latest recorded schema of \"{run.Unrecorded}\" is not that of its build");
    }
}

/// <summary>What a handler finds when it begins.</summary>
/// <param name="Version">The version of the state.</param>
/// <param name="Newest">The highest version of the build.</param>
/// <param name="Unrecorded">For a command, a table whose latest recorded section is not the build's.</param>
internal readonly record struct HandlerSetting(int Version, int Newest, string? Unrecorded);

namespace AkkaRaft.Dashboard;

/// <summary>A button of the page.</summary>
/// <param name="name">Unique among the commands.</param>
/// <param name="label">What the button says.</param>
/// <param name="run">Does it, and says what was done. The message of an exception is shown. The token is cancelled
/// after a minute; a browser that disconnects does not cancel it.</param>
public sealed class RaftDashboardCommand(string name, string label,
    Func<RaftDashboardTarget, CancellationToken, Task<string>> run)
{
    /// <summary>Unique among the commands.</summary>
    public string Name => name;

    /// <summary>What the button says.</summary>
    public string Label => label;

    /// <summary>Whether each node has the button, or the group has one.</summary>
    public bool NeedsNode { get; init; } = true;

    internal Task<string> Run(RaftDashboardTarget target, CancellationToken cancellationToken) =>
        run(target, cancellationToken);
}

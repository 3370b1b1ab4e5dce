namespace AkkaRaft.Dashboard;

/// <summary>A button that the application adds to the dashboard, with the action that it runs.</summary>
/// <param name="name">Unique among the commands.</param>
/// <param name="label">The button's text.</param>
/// <param name="run">Runs the command, and returns a description of the result. The message of an exception is shown.
/// The token is cancelled after a minute; a browser that disconnects does not cancel it.</param>
public sealed class RaftDashboardCommand(string name, string label,
    Func<RaftDashboardTarget, CancellationToken, Task<string>> run)
{
    /// <summary>Unique among the commands.</summary>
    public string Name => name;

    /// <summary>The button's text.</summary>
    public string Label => label;

    /// <summary>Whether each node has the button, or the group has one.</summary>
    public bool NeedsNode { get; init; } = true;

    internal Task<string> Run(RaftDashboardTarget target, CancellationToken cancellationToken) =>
        run(target, cancellationToken);
}

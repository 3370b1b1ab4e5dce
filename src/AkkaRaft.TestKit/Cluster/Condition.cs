namespace AkkaRaft.TestKit;

/// <summary>A state of the cluster to wait for: <c>cluster.RunUntil(Conditions.LeaderElected)</c>.</summary>
/// <param name="Name">Shown in reports; if possible as code, such as <c>Conditions.LeaderElected</c>.</param>
/// <param name="Holds">Checked after every step.</param>
public sealed record Condition(string Name, Func<SimulatedCluster, bool> Holds)
{
    /// <summary>Whether it holds now.</summary>
    public Func<SimulatedCluster, bool> Holds { get; init; } = Holds ?? throw new ArgumentNullException(nameof(Holds));

    /// <summary>The name.</summary>
    public override string ToString() => Name;
}

/// <summary>Frequent conditions.</summary>
public static class Conditions
{
    /// <summary>A node leads, and a majority follows it.</summary>
    public static readonly Condition LeaderElected = new(nameof(LeaderElected), cluster => cluster.Leader is not null);

    /// <summary>All clients' operations have ended.</summary>
    public static readonly Condition OperationsEnded = new(nameof(OperationsEnded),
        cluster => cluster.PendingOperations == 0);

    /// <summary>All members are up with equal logs and results, all committed and applied, and none changes.</summary>
    public static readonly Condition Converged = new(nameof(Converged), cluster => cluster.HasConverged());

    /// <summary>The group uses all capabilities of the leader's state machine.</summary>
    public static readonly Condition Upgraded = new(nameof(Upgraded), cluster =>
        cluster.Leader is { } leader && Cluster.ReleaseTracker.IsUpgraded(cluster.World.NodeAt(leader)));

    /// <summary>A node leads.</summary>
    /// <param name="node">Its number, from 1.</param>
    public static Condition Leads(int node) => new($"Leads({node})", cluster => cluster.Leader == node);

    /// <summary>A node has applied an index.</summary>
    /// <param name="node">Its number, from 1.</param>
    /// <param name="index">The index.</param>
    public static Condition HasApplied(int node, LogIndex index) =>
        new($"HasApplied({node}, new LogIndex({index}))",
            cluster => cluster.StatusOf(node) is { } status && status.AppliedIndex >= index);
}

/// <summary>Concise durations for scripts.</summary>
public static class Durations
{
    /// <summary>A time in seconds.</summary>
    /// <param name="value">The seconds.</param>
    public static TimeSpan Seconds(this int value) => TimeSpan.FromSeconds(value);

    /// <summary>A time in milliseconds.</summary>
    /// <param name="value">The milliseconds.</param>
    public static TimeSpan Milliseconds(this int value) => TimeSpan.FromMilliseconds(value);

    /// <summary>A time in microseconds.</summary>
    /// <param name="value">The microseconds.</param>
    public static TimeSpan Microseconds(this int value) => TimeSpan.FromMicroseconds(value);
}

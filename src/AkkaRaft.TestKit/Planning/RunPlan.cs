namespace AkkaRaft.TestKit.Planning;

/// <summary>The cluster, settings, faults and operations of one run. The rest follows from the seed.</summary>
internal sealed record RunPlan
{
    public required ulong Seed { get; init; }

    /// <summary>The number of initial members.</summary>
    public required int Nodes { get; init; }

    /// <summary>Further nodes, to be added.</summary>
    public int Spares { get; init; }

    public required int Clients { get; init; }

    /// <summary>The faults and operations, in the order of their times.</summary>
    public required IReadOnlyList<PlannedAction> Actions { get; init; }

    /// <summary>Settings other than the default.</summary>
    public required IReadOnlyList<PlannedSetting> Settings { get; init; }

    /// <summary>Operations sent after the faults, one after the other, each until it is done.</summary>
    public required IReadOnlyList<PlannedOperation> LastOperations { get; init; }

    /// <summary>
    /// Whether the run follows the plan exactly. Else lagging clients skip operations, and a run without events fails.
    /// </summary>
    public bool IsScript { get; init; }

    /// <summary>Whether nodes restart that stopped because of their disk.</summary>
    public bool RestartStoppedNodes { get; init; } = true;

    /// <summary>Whether other processes could open the journals.</summary>
    public bool SharedDatabase { get; init; }

    /// <inheritdoc cref="ClusterOptions.UpgradesLibrary" />
    public bool UpgradesLibrary { get; init; }

    /// <inheritdoc cref="ClusterOptions.AutoJoin" />
    public bool AutoJoin { get; init; }

    public bool WipesDisks => Actions.Any(action => action.WipesDisk);

    /// <summary>Whether all nodes have the next release at the end.</summary>
    public bool Upgrades { get; init; }

    public bool Recovers => Actions.Any(action => action.Recovers);

    /// <summary>The time with faults.</summary>
    public required TimeSpan Duration { get; init; }

    /// <summary>The virtual time to heal.</summary>
    public required TimeSpan HealWithin { get; init; }
}

/// <summary>A change of the settings, with its C# text, such as <c>With("apply-max-entries = 3")</c>.</summary>
internal sealed record PlannedSetting(string Code, Func<RaftSettings, RaftSettings> Apply)
{
    public static PlannedSetting Of(string hocon) => new($"With(\"{hocon}\")", settings => settings.With(hocon));
}

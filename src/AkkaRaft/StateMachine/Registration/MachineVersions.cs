namespace AkkaRaft.StateMachine;

/// <summary>The versions that a state machine declares, each with its upgrade from the one before.</summary>
internal sealed class MachineVersions
{
    readonly SortedDictionary<int, Action?> _upgrades = [];
    readonly HashSet<int> _migrations = [];

    /// <summary>The highest declared version; 1 if there is none.</summary>
    public int Newest => _upgrades.Count == 0 ? 1 : _upgrades.Keys.Last();

    public IEnumerable<int> Numbers => _upgrades.Keys;

    /// <summary>The versions whose step is declared with <c>Version</c>, and not with <c>Migration</c>.</summary>
    public IEnumerable<int> WithVersionStep => StepsBetween(1, Newest).Select(step => step.Version).Except(_migrations);

    public void AddMigration(int number, Action step)
    {
        Add(number, step);
        _migrations.Add(number);
    }

    public void Add(int number, Action? upgrade)
    {
        if (number < 2)
            throw new ArgumentOutOfRangeException(nameof(number), number,
                "A state machine begins with version 1; the first one to declare is 2.");
        if (!_upgrades.TryAdd(number, upgrade))
            throw new ArgumentException($"Version {number} is declared twice. Keep one of the two.");
    }

    /// <summary>An error, unless this build has the version that the group runs.</summary>
    public string? WhyTooOld(Capabilities? agreed) => agreed is { Version: var version } && version > Newest
        ? $"the group runs version {version} of its state machine, and this node has {Newest}: start a release of the "
        + "application that has it"
        : null;

    public IEnumerable<(int Version, Action Step)> StepsBetween(int from, int to) => _upgrades
        .Where(one => one.Key > from && one.Key <= to && one.Value is not null).Select(one => (one.Key, one.Value!));
}

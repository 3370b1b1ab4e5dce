namespace AkkaRaft.Consensus;

/// <summary>
/// The command types, their fields ("members") and the version that a node's state machine supports. For rolling
/// upgrades, the leader logs what all nodes support (an "agreement"), and only then may entries rely on it.
/// </summary>
internal sealed record Capabilities
{
    public static readonly Capabilities None = new();

    public ImmutableSortedSet<string> Commands { get; init; } =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>
    /// For each type in commands and snapshots: its members, and constraints on reading them (<c>TypeShape</c>).
    /// </summary>
    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> Members { get; init; } =
        ImmutableSortedDictionary.Create<string, ImmutableSortedSet<string>>(StringComparer.Ordinal);

    /// <summary>The state machine's version; 1 if it declares none.</summary>
    public int Version { get; init; } = 1;

    /// <summary>Whether that version runs its handlers on the leader.</summary>
    public bool IsTransactional { get; init; }

    /// <summary>
    /// Only in agreements, from format 7 on: for each table, the key shapes and enum members that leaders have
    /// declared (<c>DeclaredKeys</c>). A leader records them without waiting for the other members to declare them.
    /// </summary>
    public ImmutableSortedDictionary<string, ImmutableSortedSet<string>> TableKeys { get; init; } =
        ImmutableSortedDictionary.Create<string, ImmutableSortedSet<string>>(StringComparer.Ordinal);

    /// <summary>Only in handshakes: the indexes that the node would maintain as leader.</summary>
    public ImmutableSortedSet<string> Indexes { get; init; } =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    public int Size => Commands.Sum(SizeOf) + Indexes.Sum(SizeOf)
        + Members.Concat(TableKeys).Sum(type => SizeOf(type.Key) + type.Value.Sum(SizeOf))
        + sizeof(int) + (IsTransactional ? 2 : 0);

    /// <summary>The union of both. The newer description of a type replaces the older one.</summary>
    public Capabilities With(Capabilities gained) => new()
    {
        Commands = Commands.Union(gained.Commands),
        Members = Members.SetItems(gained.Members),
        TableKeys = TableKeys.SetItems(gained.TableKeys
            .Select(table => KeyValuePair.Create(table.Key, KeysOf(table.Key).Union(table.Value)))),
        Version = Math.Max(Version, gained.Version),
        IsTransactional = IsTransactional || gained.IsTransactional,
    };

    public Capabilities Intersect(Capabilities other) => new()
    {
        Commands = Commands.Intersect(other.Commands),
        Members = Members.RemoveRange(Members.Keys.Except(other.Members.Keys))
            .SetItems(other.Members.Where(type => Members.ContainsKey(type.Key))
                .Select(type => KeyValuePair.Create(type.Key, Common(MembersOf(type.Key), type.Value)))),
        Version = Math.Min(Version, other.Version),
        IsTransactional = IsTransactional && other.IsTransactional,
    };

    /// <summary>Whether an agreement on <paramref name="other"/> already covers this.</summary>
    public bool IsWithin(Capabilities other) =>
        Version <= other.Version && (!IsTransactional || other.IsTransactional) && Commands.IsSubsetOf(other.Commands)
        && Members.All(type => other.Members.TryGetValue(type.Key, out var members) && type.Value.SetEquals(members));

    public ImmutableSortedSet<string> MembersOf(string type) => Members.GetValueOrDefault(type) ?? None.Commands;

    public ImmutableSortedSet<string> KeysOf(string table) => TableKeys.GetValueOrDefault(table) ?? None.Commands;

    public bool Equals(Capabilities? other) =>
        other is not null && Version == other.Version && Commands.SetEquals(other.Commands)
        && IsWithin(other) && other.IsWithin(this) && TableKeys.Count == other.TableKeys.Count
        && TableKeys.All(table => other.KeysOf(table.Key).SetEquals(table.Value)) && Indexes.SetEquals(other.Indexes);

    // The members that both have, and the constraints of either.
    static ImmutableSortedSet<string> Common(ImmutableSortedSet<string> one, ImmutableSortedSet<string> other) =>
        one.Equals(other)
        ? one
        : one.Intersect(other).Union(one.Union(other).Where(told => told.AsSpan().ContainsAny('!', ':')));

    static int SizeOf(string name) => (3 * name.Length) + 4;

    public override int GetHashCode() => HashCode.Combine(Version, Commands.Count, Members.Count);
}

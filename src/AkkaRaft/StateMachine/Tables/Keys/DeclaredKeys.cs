using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>How this build reads the keys of a table.</summary>
/// <remarks>
/// The keys are described by a set of texts: their shapes, under the current and former names of their members, and
/// their <see cref="KeyEnums"/>. The group records the union of the descriptions of all builds that have led it.
/// </remarks>
internal sealed class DeclaredKeys
{
    /// <summary>The key shape of a cell, whose only row has an empty key.</summary>
    public const string NoKey = "()";

    /// <param name="table">The table's name.</param>
    /// <param name="type">Null for a cell.</param>
    /// <param name="changes">The former names of members.</param>
    public DeclaredKeys(string table, KeyType? type, TypeChanges changes)
    {
        (Table, Shape, OwnEquality) = (table, type?.Shape ?? NoKey, type?.OwnEquality);
        Enums = type is null ? [] : KeyEnums.Of(type, changes);
        Description = (type?.Shapes(changes) ?? [NoKey]).Concat(Enums).ToImmutableSortedSet(StringComparer.Ordinal);
    }

    public string Table { get; }

    /// <inheritdoc cref="KeyType.Shape" />
    public string Shape { get; }

    public ImmutableArray<string> Enums { get; }

    public ImmutableSortedSet<string> Description { get; }

    /// <inheritdoc cref="KeyType.OwnEquality" />
    public Type? OwnEquality { get; }

    /// <summary>Why this build would misread keys of the stored description; null if it reads them correctly.</summary>
    public string? WhyNot(IEnumerable<string> stored)
    {
        var byKind = stored.ToLookup(KeyEnums.IsMember);
        var (shapes, members) = (byKind[false], byKind[true].ToImmutableArray());
        if (shapes.Any() && !Description.Overlaps(shapes))
            return $"\"{Table}\" is stored with keys of {shapes.First()}, and declared with {Shape}. Declare it as "
                + "before, or mark a renamed member with [Formerly]. To change its keys, even while it is empty, "
                + "declare a table of another name too, and copy the rows in a migration";
        return KeyEnums.WhyRenumbered(Table, members, Enums);
    }

    /// <summary>An error if an enum's number has a new name, and nothing says that the member was renamed.</summary>
    public string? WhyReplaced(IEnumerable<string> stored) =>
        KeyEnums.WhyReplaced(Table, [.. stored.Where(KeyEnums.IsMember)], Enums);
}

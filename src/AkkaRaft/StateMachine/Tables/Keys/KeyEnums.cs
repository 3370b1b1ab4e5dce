namespace AkkaRaft.StateMachine;

/// <summary>Keys store enum members as numbers, so a table records their names to detect renumbering.</summary>
internal static class KeyEnums
{
    /// <summary>For each member, its enum's position in the key, its name and its number: "0:High = 1".</summary>
    public static ImmutableArray<string> Of(KeyType keys) =>
    [
        .. (from part in keys.Parts.Index()
            where part.Item.IsEnum
            from name in Enum.GetNames(part.Item)
            let number = Convert.ToDecimal(Enum.Parse(part.Item, name), CultureInfo.InvariantCulture)
            select string.Create(CultureInfo.InvariantCulture, $"{part.Index}:{name} = {number}"))
        .Order(StringComparer.Ordinal),
    ];

    /// <summary>A stored member that has another number now, as "High = 1"; null if none has.</summary>
    public static string? Renumbered(ImmutableArray<string> stored, ImmutableArray<string> declared) =>
        stored.Except(declared).IntersectBy(declared.Select(NameIn), NameIn).FirstOrDefault()?.Split(':', 2)[^1];

    static string NameIn(string member) => member[..(member.LastIndexOf('=') + 1)];
}

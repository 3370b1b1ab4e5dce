using System.Reflection;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Keys store enum members as numbers, so a table records their names to detect renumbering.</summary>
internal static class KeyEnums
{
    /// <summary>
    /// For each current and former name of a member: its enum's position in the key, that name and the member's
    /// number, as in "0:High = 1".
    /// </summary>
    public static ImmutableArray<string> Of(KeyType keys, TypeChanges changes) =>
    [
        .. (from part in keys.Parts.Index()
            where part.Item.IsEnum
            from member in part.Item.GetFields(BindingFlags.Public | BindingFlags.Static)
            from name in changes.FormerNames(member, member.Name).Select(former => former.Name)
                .Where(former => !Enum.IsDefined(part.Item, former)).Append(member.Name)
            let number = Convert.ToDecimal(member.GetValue(null), CultureInfo.InvariantCulture)
            select string.Create(CultureInfo.InvariantCulture, $"{part.Index}:{name} = {number}"))
        .Order(StringComparer.Ordinal),
    ];

    /// <summary>Tells an enum member from a key shape, which never begins with a digit.</summary>
    public static bool IsMember(string text) => text is [>= '0' and <= '9', ..];

    /// <summary>An error if a stored member has another number now.</summary>
    public static string? WhyRenumbered(string table, ImmutableArray<string> stored, ImmutableArray<string> declared) =>
        stored.Except(declared).IntersectBy(declared.Select(NameIn), NameIn).FirstOrDefault() is { } member
            ? $"{StoredWith(table, member)}, which has another number now, so its rows would belong to another member. "
            + "Give each member its old number"
            : null;

    /// <summary>An error if a stored number has none of its stored names now, but another one.</summary>
    public static string? WhyReplaced(string table, ImmutableArray<string> stored, ImmutableArray<string> declared)
    {
        var withNewNames = declared.Select(NumberIn).Except(declared.Intersect(stored).Select(NumberIn));
        return stored.IntersectBy(withNewNames, NumberIn).FirstOrDefault() is { } member
            ? $"{StoredWith(table, member)}, and another member has that number now, so it would get these "
            + $"rows. If the member was renamed, mark it with [Formerly(\"{NameIn(member).Name}\")]. Otherwise "
            + "give the new member a number that was never used"
            : null;
    }

    static string StoredWith(string table, string member) =>
        $"the keys of \"{table}\" are stored with the enum member {member.Split(':', 2)[^1]}";

    static (string Place, string Name) NameIn(string member) =>
        (member.Split(':')[0], member.Split(':', 2)[^1].Split(" = ")[0]);

    static (string Place, string Number) NumberIn(string member) => (member.Split(':')[0], member.Split(" = ")[^1]);
}

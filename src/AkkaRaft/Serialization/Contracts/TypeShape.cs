using System.Reflection;

namespace AkkaRaft.Serialization;

/// <summary>Describes a type to other nodes, so that they do not send data that this node would misread.</summary>
/// <remarks>A shape is a set of strings. "Fee": this node knows the member Fee. "Fee!": the member is required.
/// "Total|Amount!": it is required, under its current or its former name. "Fee:Int32": its value must fit an Int32.
/// </remarks>
internal sealed class TypeShape(ImmutableSortedSet<string> entries)
{
    const char Needed = '!';
    const char Or = '|';
    const char Typed = ':';
    const string NotScalar = "*";

    /// <summary>The required members, each as a list of its names. Data must have one name of each list.</summary>
    public IReadOnlyList<string[]> Needs { get; } =
        [.. entries.Where(demand => demand.EndsWith(Needed)).Select(demand => demand[..^1].Split(Or))];

    public static ImmutableSortedSet<string> Of(Type type, TypeContracts contracts)
    {
        var entries = new HashSet<string>();
        if (type.IsEnum)
        {
            foreach (var field in type.GetFields(BindingFlags.Public | BindingFlags.Static))
            {
                entries.Add(field.Name);
                entries.UnionWith(contracts.Changes.FormerNames(field, field.Name).Select(former => former.Name));
            }
        }
        else if (!type.IsInterface)
        {
            var contract = contracts.Of(type);
            entries.UnionWith(contract.Removed);   // an older node may write them
            for (var index = 0; index < contract.Members.Count; index++)
            {
                string[] names = [contract.Members[index].Name, .. contract.Members[index].FormerNames];
                entries.UnionWith(names);
                entries.UnionWith(names.Select(name => $"{name}{Typed}{Code(contract.Members[index].Type)}"));
                if (!contract.CanLackInShape(index)) entries.Add(string.Join(Or, names) + Needed);
            }
        }

        return entries.ToImmutableSortedSet(StringComparer.Ordinal);
    }

    public bool Knows(string member) => entries.Contains(member);

    public bool Takes(string member, Type type, object? value)
    {
        var prefix = $"{member}{Typed}";
        for (var i = ~entries.IndexOf(prefix); i < entries.Count
            && entries[i].StartsWith(prefix, StringComparison.Ordinal); i++)
        {
            var code = entries[i][prefix.Length..];
            if (code == Code(type)) continue;
            if (ScalarType(code) is not { } wanted || !ValueConversion.TryConvert(value, wanted, out _)) return false;
        }

        return true;
    }

    static string Code(Type type)
    {
        var underlying = Nullable.GetUnderlyingType(type);
        return PlainTypes.Values.Contains(underlying ?? type)
            ? $"{(underlying ?? type).Name}{(underlying is null ? "" : "?")}"
            : NotScalar;
    }

    static Type? ScalarType(string code)
    {
        var type = PlainTypes.Values.FirstOrDefault(type => type.Name == code.TrimEnd('?'));
        return type is not null && code.EndsWith('?') ? typeof(Nullable<>).MakeGenericType(type) : type;
    }
}

using System.Reflection;

namespace AkkaRaft.StateMachine;

/// <summary>
/// The line of a <see cref="SchemaSection"/> with the numbers of an enum's flags. Without them, the tool could not know
/// which flags a member such as <c>ReadWrite</c> combines.
/// </summary>
internal static class FlagsLine
{
    public const string Prefix = "flags of ";

    public static string Of(Type type) => $"{Prefix}{TypeText.Of(type)}: " + string.Join(", ",
        type.GetFields(BindingFlags.Public | BindingFlags.Static).OrderBy(field => field.Name, StringComparer.Ordinal)
            .Select(field => string.Create(CultureInfo.InvariantCulture,
                $"{field.Name} = {Convert.ToDecimal(field.GetValue(null), CultureInfo.InvariantCulture)}")));

    public static IEnumerable<(string Type, Dictionary<string, Int128> Members)> In(SchemaSection section) =>
        from line in SchemaSection.After(Prefix, section.Text.Split('\n'))
        let parts = line.Split(':')
        select (parts[0], parts[1].Split(", ", StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(member => member.Split(" = "))
            .ToDictionary(member => member[0], member => Int128.Parse(member[1], CultureInfo.InvariantCulture)));
}

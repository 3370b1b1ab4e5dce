using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>Finds types by the names that the tool prints, or that an operator types.</summary>
internal static class ShownTypes
{
    /// <summary>The member or column in which <c>sql</c> names a value's subclass.</summary>
    public const string Member = "_type";

    public static string ShortName(Type type) => type.Name.Split('`')[0];

    public static string FullName(Type type) => type.ToString();

    /// <summary>The types with this full name, or else those with this short name, in any case.</summary>
    public static List<Type> Named(string name, IEnumerable<Type> types)
    {
        var all = types.ToList();
        return all.FindAll(type => FullName(type) == name) is [_, ..] exact ? exact
            : all.FindAll(type => ShortName(type).Equals(name, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>The name in an object whose first member is <see cref="Member"/>; else null.</summary>
    public static string? NameIn(Utf8JsonReader reader) =>
        reader.Read() && reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals(Member)
            && reader.Read() && reader.TokenType == JsonTokenType.String ? reader.GetString() : null;
}

using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// One of the member names at the start of an object's JSON, such as "Pieces|Amount" or "Priority=3".
/// </summary>
/// <remarks>Older versions find a renamed member by its former name. They may ignore an unknown member whose value
/// equals the default after "=".</remarks>
internal readonly record struct StoredMember(string Name, string[] FormerNames, byte[]? DefaultValue)
{
    public const char Separator = ',';
    const char Former = '|';
    const char DefaultSeparator = '=';
    const int MaxDefaultLength = 20;

    public static string NamesOf(TypeContract contract, JsonForms forms)
    {
        var names = new StringBuilder();
        for (var index = 0; index < contract.Members.Count; index++)
        {
            var member = contract.Members[index];
            if (index > 0) names.Append(Separator);
            names.AppendJoin(Former, member.FormerNames.Where(IsPlain).Prepend(member.Name));
            if (ValueOf(contract, index, forms) is { } value) names.Append(DefaultSeparator).Append(value);
        }

        return names.ToString();
    }

    public static StoredMember[] Parse(string names) =>
        names.Length == 0 ? [] : [.. names.Split(Separator).Select(ParseOne)];

    /// <summary>Whether a reader without this member would lose its value.</summary>
    public bool HasNonDefaultValue(ref Utf8JsonReader reader) => reader.TokenType switch
    {
        JsonTokenType.Null => DefaultValue is not null,
        JsonTokenType.True or JsonTokenType.False or JsonTokenType.Number or JsonTokenType.String =>
            DefaultValue is null || !reader.ValueSpan.SequenceEqual(DefaultValue),
        _ => true,
    };

    static StoredMember ParseOne(string text)
    {
        var end = text.IndexOf(DefaultSeparator);
        var names = (end < 0 ? text : text[..end]).Split(Former);
        return new StoredMember(names[0], names[1..], end < 0 ? null : Encoding.UTF8.GetBytes(text[(end + 1)..]));
    }

    // A default of null is implied and not written. Neither is one that is long or contains a separator.
    static string? ValueOf(TypeContract contract, int index, JsonForms forms)
    {
        var type = contract.Members[index].Type;
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (!(type.IsEnum || PlainTypes.Values.Contains(type)) || contract.ValueWithout(index) is not { } value)
            return null;
        var text = JsonOutput.TextOf(forms.Exact(type), value);
        if (text.StartsWith('"')) text = text[1..^1];
        return text.Length <= MaxDefaultLength && IsPlain(text) ? text : null;
    }

    static bool IsPlain(string text) => !text.AsSpan().ContainsAny(Separator, Former, DefaultSeparator);
}

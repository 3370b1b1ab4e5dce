using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>A type's name in a schema, such as <c>List&lt;Shop.Line&gt;</c> or <c>Int32?</c>.</summary>
/// <param name="Head">The name without its arguments. That of an array is its brackets.</param>
/// <param name="Arguments">The texts of the type arguments, or of the element.</param>
internal readonly record struct TypeText(string Head, IReadOnlyList<string> Arguments)
{
    const string Optional = "?";
    const string Vector = "[]";

    public bool IsOptional => Head == Optional;

    /// <summary>Containers with the same layout read each other's JSON, as a set reads that of a list.</summary>
    public string Layout => Head is nameof(ValueTuple) or nameof(Tuple) ? $"tuple of {Arguments.Count}"
        : Head is nameof(KeyValuePair) || (Head.StartsWith('[') && Head != Vector) ? Head
        : $"collection of {Arguments.Count}";

    /// <summary>It has no assembly, because the reader finds the types of a renamed one.</summary>
    public static string Of(Type type)
    {
        if (Nullable.GetUnderlyingType(type) is { } underlying) return Of(underlying) + Optional;
        if (type.IsArray) return $"{Of(type.GetElementType()!)}[{new string(',', type.GetArrayRank() - 1)}]";
        var definition = type.Definition();
        var name = PayloadTypeClosure.IsOfFramework(type) ? definition.Name.Split('`')[0] : definition.FullName!;
        return name + ArgumentsOf(type);
    }

    /// <summary>The text of a type, followed by its former names.</summary>
    public static IEnumerable<string> NamesOf(Type type, TypeChanges changes) => changes.FormerNames(type)
        .Select(former => former.Split(',')[0] + ArgumentsOf(type)).Prepend(Of(type)).Distinct();

    public static TypeText Parse(string text)
    {
        if (text.EndsWith(Optional, StringComparison.Ordinal)) return new(Optional, [text[..^1]]);
        if (text.EndsWith(']') && text.LastIndexOf('[') is > 0 and var at) return new(text[at..], [text[..at]]);
        if (!text.EndsWith('>') || text.IndexOf('<') is not (> 0 and var open)) return new(text, []);
        List<string> arguments = [];
        for (int i = open + 1, start = i, depth = 0; i < text.Length; i++)
        {
            depth += text[i] is '<' or '[' ? 1 : text[i] is '>' or ']' ? -1 : 0;
            if (depth > 0 || (depth == 0 && text[i] != ',')) continue;
            arguments.Add(text[start..i].Trim());
            start = i + 1;
        }

        return new(text[..open], arguments);
    }

    static string ArgumentsOf(Type type) =>
        type.IsGenericType ? $"<{string.Join(", ", type.GenericTypeArguments.Select(Of))}>" : "";
}

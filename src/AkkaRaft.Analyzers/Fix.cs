namespace AkkaRaft.Analyzers;

/// <summary>A suggested replacement for reported code, passed to the code fix in diagnostic properties.</summary>
internal sealed record Fix(string Title, string Replacement)
{
    public ImmutableDictionary<string, string?> Properties =>
        ImmutableDictionary<string, string?>.Empty.Add(nameof(Title), Title).Add(nameof(Replacement), Replacement);

    public static Fix? Of(Diagnostic diagnostic) =>
        diagnostic.Properties.GetValueOrDefault(nameof(Title)) is { } title
        && diagnostic.Properties.GetValueOrDefault(nameof(Replacement)) is { } replacement
            ? new Fix(title, replacement)
            : null;
}

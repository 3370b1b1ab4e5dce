namespace AkkaRaft.Settings.Files;

/// <summary>Warns of unbalanced braces in a HOCON file, and guesses their place from the indentation.</summary>
internal sealed class BraceCheck(Action<string> warn)
{
    readonly Stack<(int Line, int Indent, string Name)> _open = new();

    (int Line, string Opened, bool IsEarly)? _suspect;

    public void Open(int line, int lineIndent, IReadOnlyList<string> path) =>
        _open.Push((line, lineIndent, path.Count == 0 ? "" : path[^1] + " "));

    /// <summary>Records a closing brace. The indentation is null unless the brace is first on its line.</summary>
    public void Close(int line, int? indent)
    {
        var opened = _open.Pop();
        if (indent is { } column && column != opened.Indent && line != opened.Line)
            _suspect ??= (line, $"{opened.Name}{{ of line {opened.Line}", column > opened.Indent);
    }

    /// <summary>Reports a closing brace that has no open block.</summary>
    public void Extra(int line)
    {
        var hint = _suspect is { IsEarly: true } early
            ? $". The one in line {early.Line} is probably too many: it closes {early.Opened}"
            : "";
        warn($"line {line}: }} closes nothing{hint}");
    }

    /// <summary>Reports that the file ends inside a block.</summary>
    public void Missing()
    {
        var opened = _open.Pop();
        var hint = _suspect is { IsEarly: false } late ? $". Probably a }} is missing for {late.Opened}" : "";
        warn($"line {opened.Line}: {opened.Name}{{ is never closed{hint}");
    }
}

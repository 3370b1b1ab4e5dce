using System.Text;

namespace AkkaRaft.Mutants;

/// <summary>
/// Only the code of the marked lines is compared: mutants survive moved files, new indentation and new comments. A
/// hunk's lines follow each other, marked ' ' (stays), '-' (goes) or '+' (new).
/// </summary>
internal sealed record SourceChange(string Library, string File, IReadOnlyList<IReadOnlyList<string>> Hunks)
{
    public const string MainLibrary = "AkkaRaft";

    const string NewFile = "+++ ";
    const string OldFile = "--- ";
    const string NewHunk = "@@";

    /// <summary>Ignores line numbers, and all of git's folders but a package's.</summary>
    public static IReadOnlyList<SourceChange> ReadAll(IEnumerable<string> patch)
    {
        var changes = new List<(string[] Path, List<List<string>> Hunks)>();
        foreach (var line in patch)
        {
            if (line.StartsWith(NewFile, StringComparison.Ordinal))
                changes.Add((line[NewFile.Length..].Trim().Split('/'), []));
            else if (changes.Count == 0 || line.StartsWith(OldFile, StringComparison.Ordinal)) continue;
            else if (line.StartsWith(NewHunk, StringComparison.Ordinal)) changes[^1].Hunks.Add([]);
            else if (line is [' ' or '-' or '+', ..] && changes[^1].Hunks is [.., var hunk]) hunk.Add(line);
        }

        return [.. changes.Select(change => new SourceChange(LibraryIn(change.Path), change.Path[^1], change.Hunks))];

        static string LibraryIn(string[] path) => Array.Find(path[..^1],
            folder => folder.StartsWith($"{MainLibrary}.", StringComparison.Ordinal)) ?? MainLibrary;
    }

    public string Code(char mark) =>
        string.Concat(Hunks.SelectMany(hunk => hunk).Where(line => line[0] == mark).Select(CodeOf));

    /// <summary>Throws <see cref="DoesNotApplyException"/> if the lines are missing, or there several times.</summary>
    public string ApplyTo(string source) => Hunks.Aggregate(source, Apply);

    string Apply(string source, IReadOnlyList<string> hunk)
    {
        var code = new BareCode(source);
        var wanted = string.Concat(hunk.Where(line => line[0] != '+').Select(CodeOf));
        var place = wanted.Length == 0 ? -1 : code.Text.IndexOf(wanted, StringComparison.Ordinal);
        if (place < 0) throw new DoesNotApplyException($"{File} does not have these lines:\n{Text(hunk)}");
        if (code.Text.IndexOf(wanted, place + 1, StringComparison.Ordinal) >= 0)
            throw new DoesNotApplyException(
                $"{File} has these lines in several places; add one that tells which:\n{Text(hunk)}");

        var changed = new StringBuilder();
        var copied = 0;
        foreach (var line in hunk)
        {
            var length = CodeOf(line).Length;
            if (line[0] == '+')
            {
                CopyTo(code.EndOf(place));
                changed.Append('\n').Append(line.AsSpan(1)).Append('\n');
                continue;
            }

            if (line[0] == '-' && length > 0)
            {
                CopyTo(code.PlaceOf(place));
                copied = code.EndOf(place + length);
            }

            place += length;
        }

        CopyTo(source.Length);
        return changed.ToString();

        void CopyTo(int end)
        {
            if (end <= copied) return;
            changed.Append(source, copied, end - copied);
            copied = end;
        }
    }

    static string CodeOf(string line) => BareCode.Of(line[1..]);

    static string Text(IEnumerable<string> hunk) => string.Join('\n', hunk.Where(line => line[0] != '+'));
}

internal sealed class DoesNotApplyException(string message) : Exception(message);

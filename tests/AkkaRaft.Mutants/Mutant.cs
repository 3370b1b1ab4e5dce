using System.Security.Cryptography;

namespace AkkaRaft.Mutants;

/// <summary>
/// A patch under tests/mutants, with its header. <c>Id</c> is a row of docs/internals/known-bugs.md (B01), or N and a
/// number for other bugs. <c>Hash</c> changes with the patch.
/// </summary>
internal sealed record Mutant(
    string Name, string Id, string Broken, string Rule, IReadOnlyList<SourceChange> Changes, string Hash)
{
    const string RuleMark = "# Rule: ";

    /// <summary>The project below src that it changes.</summary>
    public string Library => Changes[0].Library;

    public static IReadOnlyList<Mutant> ReadAll(string folder) =>
        [.. Directory.GetFiles(folder, "*.patch").Order(StringComparer.Ordinal).Select(Read)];

    static Mutant Read(string file)
    {
        var lines = File.ReadAllLines(file);
        var name = Path.GetFileNameWithoutExtension(file);
        var id = name.Split('-')[0];
        var mark = $"# {id}: ";
        if (lines.Length < 3 || !lines[0].StartsWith(mark, StringComparison.Ordinal) || !lines[1].StartsWith(RuleMark, StringComparison.Ordinal))
            throw new MutantsException(
                $"{file} does not begin with \"{mark}what is broken\" and \"{RuleMark}the rule\". Write these two lines above the diff.");
        var changes = SourceChange.ReadAll(lines);
        var (old, @new) = (Code('-'), Code('+'));
        if (old.Length + @new.Length == 0)
            throw new MutantsException(
                $"{file} changes no code. Write below its first two lines what \"git diff -U1\" says.");
        if (changes.Any(change => change.Library != changes[0].Library))
            throw new MutantsException($"{file} changes several packages. Write a mutant for each.");
        return new Mutant(
            name, id, lines[0][mark.Length..].Trim(), lines[1][RuleMark.Length..].Trim(), changes,
            Hashing.Of($"{old}\n{@new}"));

        string Code(char mark) => string.Concat(changes.Select(change => change.Code(mark)));
    }
}

/// <summary>The run cannot continue, and no mutant is the reason.</summary>
internal sealed class MutantsException(string message) : Exception(message);

internal static class Hashing
{
    const int Length = 16;

    public static string Of(string text) => Convert.ToHexStringLower(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(text)))[..Length];

    public static string Of(string root, IEnumerable<string> files)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var file in files.Order(StringComparer.Ordinal))
        {
            hash.AppendData(System.Text.Encoding.UTF8.GetBytes(file));
            hash.AppendData(File.ReadAllBytes(Path.Combine(root, file)));
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..Length];
    }
}

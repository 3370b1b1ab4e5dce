using System.IO.Hashing;
using System.Text;

namespace AkkaRaft.StateMachine;

/// <summary>
/// What one build stores in one table, or which steps it has, as text for people and for later builds. The text omits
/// the table's name, so that it stays valid when the table is renamed. <see cref="SectionWriter"/> defines the lines.
/// </summary>
/// <remarks>
/// Later releases may add kinds of lines, so readers ignore those that they do not know. What they add to a type is a
/// comment, because release 0.6 would take anything else for a member.
/// </remarks>
internal sealed record SchemaSection(string Text)
{
    public const string Indent = "  ";
    public const string Comment = "  # ";
    public const string Key = "key: ";
    public const string NullableParts = "nullable parts of the key: ";
    public const string Row = "row: ";
    public const string Step = "version ";
    public const string OwnSerializer = "written by its own serializer";

    public long Hash => (long)XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(Text));

    /// <summary>What release 0.6 records for the same build: no defaults, flags or nullable parts.</summary>
    public SchemaSection Outline => new(string.Join('\n', Text.Split('\n').Select(line => line.Split(Comment)[0])
        .Where(line => !line.TrimStart().StartsWith(FlagsLine.Prefix, StringComparison.Ordinal)
            && !line.TrimStart().StartsWith(NullableParts, StringComparison.Ordinal))));

    /// <inheritdoc cref="DeclaredKeys.Description" />
    public IEnumerable<string> Keys => After(Key);

    /// <summary>The positions, from 1, of the parts of a composite key that are nullable values.</summary>
    public IEnumerable<int> NullableKeyParts => After(NullableParts).SelectMany(list => list.Split(", "))
        .Select(text => int.TryParse(text, out var position) ? position : 0).Where(position => position > 0);

    /// <summary>The <see cref="TypeText"/> of the values.</summary>
    public string? RowType => After(Row).FirstOrDefault();

    public bool HasOwnSerializer => After(OwnSerializer).Any();

    public IEnumerable<int> Steps => After(Step).Select(text => int.TryParse(text, out var number) ? number : 0);

    /// <summary>The source of an index's selector; null if the section lacks the index in that revision.</summary>
    public string? SelectorOf(IndexDefinition index) =>
        After($"{SectionWriter.TitleOf(index)}:").FirstOrDefault()?.Trim();

    /// <summary>The application's types, by their <see cref="TypeText"/>.</summary>
    public Dictionary<string, StoredType> ReadTypes()
    {
        Dictionary<string, StoredType> types = [];
        StoredType? current = null;
        foreach (var line in Text.Split('\n'))
        {
            if (line.StartsWith(Indent, StringComparison.Ordinal)) current?.Add(line[Indent.Length..]);
            else if ((current = StoredType.Begin(line)) is not null) types[current.Name] = current;
        }

        return types;
    }

    /// <summary>The rest of each line that has the prefix.</summary>
    public static IEnumerable<string> After(string prefix, IEnumerable<string> lines) =>
        lines.Where(line => line.StartsWith(prefix, StringComparison.Ordinal)).Select(line => line[prefix.Length..]);

    IEnumerable<string> After(string prefix) => After(prefix, Text.Split('\n'));
}

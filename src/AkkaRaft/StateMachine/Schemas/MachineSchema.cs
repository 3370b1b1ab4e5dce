using System.Globalization;
using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>What a build stores: a <see cref="SchemaSection"/> for each table, and one for its steps.</summary>
internal sealed class MachineSchema
{
    /// <summary>The name of the section that lists the versions. No table of an application has it.</summary>
    public const string Steps = "~versions";

    const string StepsTitle = "versions";
    const string TableTitle = "table ";

    readonly IPayloadCodec _codec;

    /// <summary>The codec must have admitted the machine's types.</summary>
    public MachineSchema(MachineDefinition machine, IPayloadCodec codec)
    {
        _codec = codec;
        var writer = new SectionWriter(codec);
        Tables = [.. machine.Tables!.All.Where(table => table.Keys is not null && !StoredTable.IsHidden(table.Name))
            .Select(table => (table, writer.Write(table)))];
        Versions = new SchemaSection(string.Join('\n', machine.Versions.Numbers.Prepend(1)
            .Select(number => string.Create(CultureInfo.InvariantCulture, $"{SchemaSection.Step}{number}"))));
        Text = string.Join("\n", Tables.Select(one => TextOf($"{TableTitle}\"{one.Table.Name}\"", one.Section))
            .Prepend(TextOf(StepsTitle, Versions)));
    }

    public IReadOnlyList<(StoredTable Table, SchemaSection Section)> Tables { get; }

    public SchemaSection Versions { get; }

    public MemberDefaults Defaults => new(_codec);

    /// <summary>All sections, as a schema file has them.</summary>
    public string Text { get; }

    /// <summary>The value of <c>accept-schema</c>. Its prefix keeps HOCON and JSON from reading a number.</summary>
    public string Hash => $"s{new SchemaSection(Text).Hash:x16}";

    /// <summary>The sections of a <see cref="Text"/>, by name. Git may have changed its line endings.</summary>
    public static Dictionary<string, SchemaSection> Parse(string text)
    {
        Dictionary<string, List<string>> sections = [];
        List<string> current = [];
        foreach (var line in text.ReplaceLineEndings("\n").Split('\n').Select(line => line.TrimEnd()))
        {
            if (line.StartsWith(SchemaSection.Indent, StringComparison.Ordinal))
                current.Add(line[SchemaSection.Indent.Length..]);
            else if (line == StepsTitle) sections[Steps] = current = [];
            else if (line.StartsWith($"{TableTitle}\"", StringComparison.Ordinal) && line.EndsWith('"'))
                sections[line[(TableTitle.Length + 1)..^1]] = current = [];
            else if (line.Length > 0) throw new FormatException($"the line \"{QuotedError.Short(line)}\" is unknown");
        }

        return sections.ToDictionary(one => one.Key, one => new SchemaSection(string.Join('\n', one.Value)));
    }

    public SectionFit FitOf(StoredTable table, SchemaSection stored) =>
        new SectionReader(stored, _codec).FitOf(table.ValueType!);

    static string TextOf(string title, SchemaSection section) =>
        $"{title}\n{string.Concat(section.Text.Split('\n').Select(line => $"{SchemaSection.Indent}{line}\n"))}";
}

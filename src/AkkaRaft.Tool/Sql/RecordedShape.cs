using AkkaRaft.Serialization;
using AkkaRaft.StateMachine;

namespace AkkaRaft.Tool;

/// <summary>What the recorded schema says about a value. Without a schema it knows nothing.</summary>
internal sealed class RecordedShape
{
    readonly Dictionary<string, StoredType> _types;
    readonly Dictionary<string, FlagSet> _flags;
    readonly Dictionary<string, RecordedShape> _shapes;
    readonly StoredType? _stored;
    readonly TypeText _text;
    readonly Dictionary<string, string> _enumNames = [];
    readonly Dictionary<string, Layout> _layouts = [];

    RecordedShape(string text, Dictionary<string, StoredType> types, Dictionary<string, FlagSet> flags,
        Dictionary<string, RecordedShape> shapes)
    {
        (Declared, _types, _flags, _shapes) = (text, types, flags, shapes);
        text = text.TrimEnd('?');
        for (var left = types.Count; left > 0 && types.GetValueOrDefault(text)?.StoredAs is { } converted; left--)
            text = converted.TrimEnd('?');
        (Name, _stored, _text) = (text, types.GetValueOrDefault(text), TypeText.Parse(text));
        IsContainer = _stored is null && _text.Arguments.Count > 0;
        IsDictionary = IsContainer && _text is { Arguments.Count: 2, Head: var head }
            && (head.EndsWith("Dictionary", StringComparison.Ordinal) || head == "SortedList");
    }

    /// <summary>The type as the schema has it; empty if it is unknown.</summary>
    public string Declared { get; }

    /// <summary>The type that is stored: without a question mark, and after its converter.</summary>
    public string Name { get; }

    public bool IsEnum => _stored is { IsEnum: true };

    public bool IsFlags => _flags.ContainsKey(Name);

    /// <summary>The enums with flags in the whole table.</summary>
    public IEnumerable<FlagSet> FlagSets => _flags.Values;

    /// <summary>Whether it is a number that may have a fraction. A whole value is stored without one.</summary>
    public bool IsFractional => Name is nameof(Decimal) or nameof(Double) or nameof(Single) or nameof(Half);

    public bool IsTime => Name is nameof(DateTime) or nameof(DateTimeOffset);

    public bool IsDuration => Name == nameof(TimeSpan);

    public bool IsObject => _stored is { IsEnum: false };

    /// <summary>Whether it is a collection or a tuple.</summary>
    public bool IsContainer { get; }

    public bool IsDictionary { get; }

    public RecordedShape Unknown => Of("");

    public IReadOnlyList<(string[] Names, RecordedShape Shape)> Members =>
        field ??= IsObject ? [.. _stored!.Members.Select(member => (member.Names, Of(member.Type)))] : [];

    public IEnumerable<RecordedShape> Subtypes => (_stored?.Subtypes ?? []).Select(Of);

    /// <summary>The shape of a table's rows.</summary>
    public static RecordedShape OfRows(SchemaSection? section) =>
        section is { HasOwnSerializer: false, RowType: { } row }
            ? new(row, section.ReadTypes(),
                FlagsLine.In(section).ToDictionary(one => one.Type, one => new FlagSet(one.Members)), [])
            : new("", [], [], []);

    /// <summary>Whether a member is the only one of a strongly typed id, which then stands for its value.</summary>
    public static bool IsIdMember(string name) => AreSpellings(name, "Value") || AreSpellings(name, "Id");

    /// <summary>For each stored member, the position of its names among the known ones, or -1.</summary>
    public static int[] Match(StoredMember[] stored, IReadOnlyList<string[]> known)
    {
        Func<StoredMember, string, bool>[] rules =
        [
            (member, name) => member.Name == name,
            (member, name) => member.FormerNames.Contains(name),
            (member, name) => AreSpellings(member.Name, name),
        ];
        var found = Array.ConvertAll(stored, _ => -1);
        foreach (var fits in rules)
        {
            foreach (var (at, member) in stored.Index().Where(one => found[one.Index] < 0))
                found[at] = Enumerable.Range(0, known.Count).FirstOrDefault(
                    other => !found.Contains(other) && known[other].Any(name => fits(member, name)), -1);
        }

        return found;
    }

    /// <summary>The shape of the type that a row or a nested value names, perhaps by a former name.</summary>
    public RecordedShape Named(string manifest)
    {
        if (_shapes.TryGetValue(manifest, out var known)) return known;
        var names = manifest.Split(TypeNames.Former).Select(name => name.Split(',')[0]).ToList();
        var type = _types.Values.FirstOrDefault(one => one.Name == names[0])
            ?? _types.Values.FirstOrDefault(one => one.Names.Intersect(names).Any());
        return _shapes[manifest] = Of(type?.Name ?? "");
    }

    /// <summary>The shape of a tuple's item, of a dictionary's key or value, or of any element.</summary>
    public RecordedShape Item(int position) =>
        IsContainer ? Of(_text.Arguments[Math.Min(position, _text.Arguments.Count - 1)]) : Unknown;

    public bool HasRemoved(string member) =>
        SchemaSection.After(StoredType.Removed, _stored?.Lines ?? []).Contains(member);

    /// <summary>Whether any enum of the table had a member of this name, and has renamed it.</summary>
    public bool IsFormerEnumName(string name) => _types.Values.Where(type => type.IsEnum)
        .SelectMany(type => type.EnumMembers).Any(names => names.Skip(1).Contains(name));

    /// <summary>The current name of a stored enum value such as <c>Gray|Grey</c> or <c>Read,Write</c>.</summary>
    public string EnumName(string stored)
    {
        if (_enumNames.TryGetValue(stored, out var known)) return known;
        var current = string.Join(',', stored.Split(',').Select(flag => flag.Split('|')).Select(names =>
            (_stored!.EnumMembers.FirstOrDefault(member => member.Intersect(names).Any()) ?? names)[0]));
        return _enumNames[stored] = _flags.GetValueOrDefault(Name)?.OneByOne(current) ?? current;
    }

    /// <summary>How an object with this list of stored members is shown.</summary>
    public Layout LayoutOf(string names)
    {
        if (_layouts.TryGetValue(names, out var known)) return known;
        var stored = StoredMember.Parse(names);
        var found = Match(stored, [.. Members.Select(member => member.Names)]);
        return _layouts[names] = new Layout(
            [.. stored.Select((member, at) => found[at] >= 0
                ? ((string?)Members[found[at]].Names[0], Members[found[at]].Shape)
                : (HasRemoved(member.Name) ? null : member.Name, Unknown))],
            [.. Lacking(found)],
            stored.All(member => member.Name is [var first, ..] && (char.IsLetter(first) || first == '_')));
    }

    /// <summary>The members that an object lacks, given the <see cref="Match"/> of those that it has.</summary>
    public IEnumerable<Lacked> Lacking(int[] found) =>
        from member in Members.Where((_, at) => !found.Contains(at))
        let value = _stored!.Defaults.GetValueOrDefault(member.Names[0])
        select new Lacked(member.Names[0], member.Shape,
            value is not null && MemberDefaults.IsConstant(value) ? Encoding.UTF8.GetBytes(value) : null);

    static bool AreSpellings(string one, string other) =>
        one.AsSpan().TrimStart('_').Equals(other.AsSpan().TrimStart('_'), StringComparison.OrdinalIgnoreCase);

    RecordedShape Of(string text) =>
        _shapes.TryGetValue(text, out var known) ? known : _shapes[text] = new(text, _types, _flags, _shapes);

    /// <param name="Stored">The current name of each stored member; null for a removed one.</param>
    /// <param name="Missing">The members of the schema that the object lacks.</param>
    /// <param name="HasNames">False if the text cannot be a list of members, so the value is a list of lists.</param>
    public sealed record Layout((string? Name, RecordedShape Shape)[] Stored, Lacked[] Missing, bool HasNames);

    /// <param name="Name">The name of a member that a stored object lacks.</param>
    /// <param name="Shape">Its type.</param>
    /// <param name="Default">The JSON that the application reads for it; null if the schema does not tell.</param>
    public sealed record Lacked(string Name, RecordedShape Shape, byte[]? Default);
}

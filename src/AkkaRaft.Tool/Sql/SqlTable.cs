using System.Text.Json;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;

namespace AkkaRaft.Tool;

/// <summary>The rows of a table that have the same type and the same list of members.</summary>
/// <param name="Form">Their serializer and type.</param>
/// <param name="Names">The list of members as it is stored; null if the rows are not objects.</param>
internal sealed record SqlLayout(ValueForm Form, StoredMember[]? Names)
{
    public long Rows { get; set; }

    public string TypeName { get; set; } = "";

    /// <summary>The state of a reader whose next token is the first member's value.</summary>
    public JsonReaderState AfterNames { get; set; }

    /// <summary>For each stored member, or else for the whole value, its column; null if it was removed.</summary>
    public (SqlColumn? Column, RecordedShape Shape)[] Targets { get; set; } = [];

    /// <summary>The members that the rows lack, and whose defaults the schema has.</summary>
    public (SqlColumn Column, RecordedShape Shape, byte[] Json)[] Defaults { get; set; } = [];
}

/// <summary>Maps a stored table to columns. All rows pass <see cref="Survey"/> before it is completed.</summary>
internal sealed class SqlTable(string name, string keyShape, ImmutableArray<string> keyEnums,
    ImmutableArray<ValueForm> forms)
{
    /// <summary>These rows give the columns their first types, so that a second load is rarely needed.</summary>
    const int SampleRows = 100;

    readonly Dictionary<(int Form, string? Names), SqlLayout> _layouts = [];
    readonly List<SqlColumn> _members = [];
    readonly List<Row> _sample = [];

    // A collection of .NET has no members, although a list of lists may look as if it had.
    readonly bool[] _mayHaveMembers = [.. forms.Select(form => form.SerializerId == JsonPayloadSerializer.Id
        && !form.Manifest.StartsWith("System.", StringComparison.Ordinal))];

    (int Form, byte[] Head, SqlLayout? Layout) _last = (0, [], null);

    public string Name { get; } = name;

    public string SqlName { get; private set; } = name;

    public long Rows { get; private set; }

    public List<SqlColumn> Columns { get; } = [];

    /// <summary>For each part of the key: its column, the names of its enum's numbers, and its flags.</summary>
    public List<(SqlColumn Column, bool IsChar, Dictionary<string, string> Enum, FlagSet? Flags)> Keys { get; } = [];

    public List<FlagSet> FlagSets { get; } = [];

    /// <summary>Null unless the rows may have several types.</summary>
    public SqlColumn? TypeColumn { get; private set; }

    public void Survey(Row row)
    {
        if (Rows++ < SampleRows) _sample.Add(row);
        if (row.Form != Row.NoValue) Open(row, out _).Rows++;
    }

    /// <summary>Finds the layout of a row that has a value.</summary>
    /// <param name="row">The row.</param>
    /// <param name="value">Its value, decompressed. If the row has members, only what follows their names.</param>
    /// <returns>The layout, whose <see cref="SqlLayout.AfterNames"/> lets a reader continue there.</returns>
    public SqlLayout Open(Row row, out ReadOnlyMemory<byte> value)
    {
        var form = forms[row.Form - 1];
        value = form.SerializerId == JsonPayloadSerializer.Id ? PackedJson.Unpack(row.Value) : row.Value;
        if (!_mayHaveMembers[row.Form - 1]) return LayoutOf(row.Form, null);
        if (value.Span.StartsWith("{\"~\":"u8)) value = value[5..^1];

        // Nearly every row begins like the one before it, and so needs no parser.
        if (_last.Form != row.Form || !value.Span.StartsWith(_last.Head))
        {
            if (!value.Span.StartsWith("[[\""u8)) return LayoutOf(row.Form, null);
            var reader = new Utf8JsonReader(value.Span, new JsonReaderOptions { MaxDepth = NestedJson.MaxDepth });
            for (var token = 0; token < 3; token++) reader.Read();
            var names = reader.GetString();
            if (!reader.Read() || reader.TokenType != JsonTokenType.EndArray) return LayoutOf(row.Form, null);
            _last = (row.Form, value[..(int)reader.BytesConsumed].ToArray(), LayoutOf(row.Form, names));
            _last.Layout.AfterNames = reader.CurrentState;
        }

        value = value[_last.Head.Length..];
        return _last.Layout!;
    }

    /// <summary>Determines the columns.</summary>
    /// <param name="sqlName">The table's name in queries.</param>
    /// <param name="section">The latest recorded schema of the table, if the group has one.</param>
    /// <param name="recordedKeys">The descriptions of its keys in all recorded schemas.</param>
    public void Complete(string sqlName, SchemaSection? section, List<string> recordedKeys)
    {
        SqlName = sqlName;
        var root = RecordedShape.OfRows(section);
        FlagSets.AddRange(root.FlagSets);
        AddKeys(root, recordedKeys);
        foreach (var (names, shape) in root.Subtypes.Prepend(root).SelectMany(type => type.Members))
        {
            var at = _members.FindIndex(column => column.Names[0] == names[0]);
            if (at < 0) _members.Add(new SqlColumn(names, shape.Declared, shape.Name));
            else _members[at] = Merged(_members[at], names, shape);
        }

        var layouts = _layouts.Values.Where(layout => layout.Rows > 0).ToList();
        var whole = (section is not null && !root.IsObject) || layouts.Exists(layout => layout.Names is null)
            || (section is null && layouts.Count == 0)
            ? new SqlColumn(["value"], root.Declared, root.Name)
            : null;

        // Layouts that know former names come first, so that a renamed member has its newest name without a schema too.
        foreach (var layout in layouts.OrderByDescending(one => one.Names?.Sum(member => member.FormerNames.Length)))
        {
            var named = root.Named(layout.Form.Manifest);
            var shape = named.IsObject || root.Subtypes.Any() ? named : root;
            layout.TypeName = NestedJson.ShortName(shape.IsObject ? shape.Name : NewestNameOf(layout.Form.Manifest));
            layout.Targets = layout.Names is null ? [(whole, root)] : TargetsOf(layout.Names, shape);
            if (layout.Names is not null) layout.Defaults = DefaultsOf(layout.Names, shape);
        }

        var objects = layouts.Where(layout => layout.Names is not null).ToLookup(layout => layout.TypeName);
        foreach (var ofType in objects) CountMissing([.. ofType], root);
        if (root.Subtypes.Any() || objects.Count > 1) TypeColumn = new([NestedJson.TypeMember], "", nameof(String));

        Columns.AddRange(Keys.Select(key => key.Column).Append(TypeColumn).Concat(_members).Append(whole)
            .OfType<SqlColumn>());
        if (Columns.Count == 0) Columns.Add(new SqlColumn(["value"], "", ""));
        var taken = new SqlNames();
        foreach (var column in _members.Union(Columns)) column.SqlName = taken.Add(column.Names[0]);

        using var observer = new SqlRowLoader(this, Columns, null);
        foreach (var row in _sample) observer.Add(row);
        _sample.Clear();
    }

    public IEnumerable<string> WarningsFor(IEnumerable<SqlColumn> columns)
    {
        foreach (var column in columns)
        {
            if (column.Missing > 0)
                yield return $"{SqlName}.{column.SqlName} is missing in {column.Missing} of {Rows} rows, and is null "
                    + "there. The application may read a default instead.";
            foreach (var member in column.MissingInside)
                yield return $"Some values in {SqlName}.{column.SqlName} lack the member {member}, which is null "
                    + "there. The application may read a default instead.";
        }
    }

    // Subclasses may give a member of one name different types. Then only the values tell how to store it.
    static SqlColumn Merged(SqlColumn column, string[] names, RecordedShape shape) => column.TypeName == shape.Declared
        ? new SqlColumn([.. column.Names.Union(names)], shape.Declared, shape.Name)
        : new SqlColumn([.. column.Names.Union(names)], "", "");

    // Without a schema, only the rows of a renamed class tell that the older rows are of the same class.
    string NewestNameOf(string manifest)
    {
        var own = NamesIn(manifest).First();
        return forms.Select(form => form.Manifest).FirstOrDefault(other => NamesIn(other).Skip(1).Contains(own), own);

        static IEnumerable<string> NamesIn(string all) => all.Split(TypeNames.Former).Select(one => one.Split(',')[0]);
    }

    SqlLayout LayoutOf(int form, string? names) => _layouts.TryGetValue((form, names), out var known) ? known
        : _layouts[(form, names)] = new SqlLayout(forms[form - 1], names is null ? null : StoredMember.Parse(names));

    void AddKeys(RecordedShape root, List<string> recordedKeys)
    {
        var parts = string.Concat(keyShape.Split('(', ')')).Split(", ", StringSplitOptions.RemoveEmptyEntries);
        foreach (var (at, part) in parts.Index())
        {
            // A renamed enum member is listed under each name. Earlier schemas have only the older ones.
            Dictionary<string, string> names = [];
            foreach (var member in keyEnums.Where(text => text.StartsWith($"{at}:", StringComparison.Ordinal))
                .OrderBy(text => recordedKeys.Count(other => other == text))
                .Select(text => text.Split(':', 2)[1].Split(" = ")).OrderBy(one => root.IsFormerEnumName(one[0])))
                names.TryAdd(member[1], member[0]);

            var type = part.Split(' ')[0];
            var column = new SqlColumn([parts.Length == 1 ? "key" : $"key{at + 1}"],
                names.Count > 0 ? "enum" : part, type);
            Keys.Add((column, type == nameof(Char), names, FlagSets.Find(flags => flags.Matches(names))));
        }
    }

    // A member that the schema does not have gets a column too: a build that was rolled back may have written it.
    (SqlColumn?, RecordedShape)[] TargetsOf(StoredMember[] stored, RecordedShape shape)
    {
        var declared = RecordedShape.Match(stored, [.. shape.Members.Select(member => member.Names)]);
        var found = RecordedShape.Match(stored, [.. _members.Select(column => column.Names)]);
        return [.. stored.Select(TargetOf)];

        (SqlColumn?, RecordedShape) TargetOf(StoredMember member, int at)
        {
            if (declared[at] >= 0 && shape.Members[declared[at]] is var (names, type))
                return (_members.Find(column => column.Names[0] == names[0]), type);
            if (shape.HasRemoved(member.Name)) return (null, shape.Unknown);
            if (found[at] >= 0) return (_members[found[at]], shape.Unknown);
            _members.Add(new SqlColumn([member.Name, .. member.FormerNames], "", ""));
            return (_members[^1], shape.Unknown);
        }
    }

    (SqlColumn, RecordedShape, byte[])[] DefaultsOf(StoredMember[] stored, RecordedShape shape) =>
    [
        .. from lacked in shape.Lacking(RecordedShape.Match(stored, [.. shape.Members.Select(member => member.Names)]))
           where lacked.Default is not null
           join column in _members on lacked.Name equals column.Names[0]
           select (column, lacked.Shape, lacked.Default),
    ];

    // A row does not lack the members of other subclasses.
    void CountMissing(List<SqlLayout> ofType, RecordedShape root)
    {
        var declared = root.Subtypes.Prepend(root).Where(type => NestedJson.ShortName(type.Name) == ofType[0].TypeName)
            .SelectMany(type => type.Members).Select(member => member.Names[0]).ToHashSet();
        var expected = _members.Where(column => declared.Contains(column.Names[0]) || ofType.Exists(Has(column)));
        foreach (var column in expected)
            column.Missing += ofType.Sum(layout => Has(column)(layout) ? 0 : layout.Rows);

        static Predicate<SqlLayout> Has(SqlColumn column) => layout =>
            layout.Targets.Any(target => target.Column == column) || layout.Defaults.Any(one => one.Column == column);
    }
}

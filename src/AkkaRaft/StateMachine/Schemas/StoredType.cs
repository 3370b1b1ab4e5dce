namespace AkkaRaft.StateMachine;

/// <summary>One of the application's types, as a <see cref="SchemaSection"/> describes it.</summary>
/// <param name="Names">Its name, followed by its former ones.</param>
/// <param name="IsEnum">Whether its lines are the members of an enum.</param>
internal sealed record StoredType(string[] Names, bool IsEnum)
{
    public const string Class = "type ";
    public const string Enum = "enum ";
    public const string Abstract = "is abstract";
    public const string Case = "has the subtype ";
    public const string Converted = "is stored as ";
    public const string Removed = "has removed ";
    public const string Required = ", required";
    public const string Default = SchemaSection.Comment + "default ";

    const string Formerly = " formerly ";
    const string OfType = ": ";

    /// <summary>Without their comments.</summary>
    public List<string> Lines { get; } = [];

    /// <summary>The <see cref="MemberDefaults"/>, by the members' names. Release 0.6 has recorded none.</summary>
    public Dictionary<string, string> Defaults { get; } = [];

    public string Name => Names[0];

    public bool IsAbstract => Lines.Contains(Abstract);

    /// <summary>What its converter returns; null if it has none.</summary>
    public string? StoredAs => SchemaSection.After(Converted, Lines).FirstOrDefault();

    public IEnumerable<string> Subtypes => SchemaSection.After(Case, Lines);

    public IEnumerable<string[]> EnumMembers => Lines.Select(line => line.Split(Formerly));

    public IEnumerable<(string[] Names, string Type)> Members =>
        from line in Lines
        let parts = line.Replace(Required, "", StringComparison.Ordinal).Split(OfType)
        where parts.Length == 2
        select (parts[0].Split(Formerly), parts[1]);

    /// <summary>The type that this line begins; null for any other line.</summary>
    public static StoredType? Begin(string line) =>
        line.StartsWith(Class, StringComparison.Ordinal) ? new(line[Class.Length..].Split(Formerly), IsEnum: false)
        : line.StartsWith(Enum, StringComparison.Ordinal) ? new(line[Enum.Length..].Split(Formerly), IsEnum: true)
        : null;

    public void Add(string line)
    {
        Lines.Add(line.Split(SchemaSection.Comment)[0]);
        if (line.Split(Default, 2) is [var member, var value])
            Defaults[member.Split(OfType)[0].Split(Formerly)[0]] = value;
    }

    public static string TextOf(IEnumerable<string> names) => string.Join(Formerly, names);

    public static string TextOf(IEnumerable<string> names, Type member) =>
        $"{TextOf(names)}{OfType}{TypeText.Of(member)}";
}

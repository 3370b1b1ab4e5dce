namespace AkkaRaft.Tool;

/// <summary>The kinds of values that a column has.</summary>
[Flags]
internal enum SqlContent
{
    None = 0,
    Integer = 1,

    /// <summary>An integer that a floating-point number may not hold.</summary>
    LargeInteger = 2,
    Decimal = 4,
    Float = 8,
    Boolean = 16,
    Text = 32,
    Time = 64,
    Json = 128,
    Bytes = 256,
    Numbers = Integer | LargeInteger | Decimal | Float,
}

/// <summary>A column, and how SQLite stores it.</summary>
/// <remarks>
/// SQLite has no decimals. A floating-point number identifies a decimal of up to 15 digits exactly, and stands in for a
/// longer one (<see cref="LongNumbers"/>).
/// </remarks>
/// <param name="names">Its name, followed by former ones.</param>
/// <param name="declared">Its type for the list of columns; empty if only the values tell.</param>
/// <param name="stored">The name of the .NET type that is stored; empty if it is unknown.</param>
internal sealed class SqlColumn(string[] names, string declared, string stored)
{
    public string[] Names => names;

    public string SqlName { get; set; } = names[0];

    public bool IsFloat { get; } = stored is nameof(Double) or nameof(Single) or nameof(Half);

    public bool IsDecimal { get; } = stored is nameof(Decimal) or nameof(TimeSpan);

    /// <summary>Whether it is declared as a string, and so compares by its spelling.</summary>
    public bool IsString => declared.Split(' ', '?')[0] == nameof(String);

    /// <summary>What the schema promises, and what the rows have shown so far.</summary>
    public SqlContent Seen { get; set; } = stored switch
    {
        nameof(Double) or nameof(Single) or nameof(Half) => SqlContent.Float,
        nameof(Decimal) or nameof(TimeSpan) => SqlContent.Decimal,
        nameof(String) => SqlContent.Text,
        _ => SqlContent.None,
    };

    /// <summary>The most decimal places of any value.</summary>
    public int Scale { get; set; }

    /// <summary>The number of rows that lack this member, and for which its default is unknown.</summary>
    public long Missing { get; set; }

    /// <summary>The members that some nested object lacks.</summary>
    public SortedSet<string> MissingInside { get; } = new(StringComparer.Ordinal);

    /// <summary>The one kind that fits all values; none if they are mixed.</summary>
    public SqlContent Kind => Seen switch
    {
        _ when (Seen & ~SqlContent.Numbers) != 0 => Seen switch
        {
            SqlContent.Boolean or SqlContent.Time or SqlContent.Json or SqlContent.Bytes => Seen,
            _ when (Seen & ~(SqlContent.Text | SqlContent.Time | SqlContent.Json)) == 0 => SqlContent.Text,
            _ => SqlContent.None,
        },
        SqlContent.None => SqlContent.None,
        <= (SqlContent.Integer | SqlContent.LargeInteger) => SqlContent.Integer,
        _ => (Seen & SqlContent.Float) != 0 ? SqlContent.Float : SqlContent.Decimal,
    };

    public string TypeName => declared.Length > 0 ? declared : Kind switch
    {
        SqlContent.None => "any",
        SqlContent.Decimal or SqlContent.Float => "number",
        var kind => $"{kind}".ToLowerInvariant(),
    };

    public string Definition => $"{SqlNames.Quoted(SqlName)} " + Kind switch
    {
        SqlContent.Integer or SqlContent.Boolean => "INTEGER",
        SqlContent.Decimal or SqlContent.Float => "REAL",
        SqlContent.Time => $"TEXT COLLATE {SqlCollation.Name}",
        SqlContent.Text when stored == nameof(Guid) => "TEXT COLLATE NOCASE",
        SqlContent.Text or SqlContent.Json => "TEXT",
        _ => "BLOB",
    };
}

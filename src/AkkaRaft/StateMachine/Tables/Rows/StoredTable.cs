using AkkaRaft.Storage;

namespace AkkaRaft.StateMachine;

/// <summary>The encoded rows of a table. It needs none of the application's types.</summary>
internal sealed class StoredTable(string name, string keyShape)
{
    ImmutableArray<ValueForm> _forms = [];

    public string Name { get; private set; } = name;

    /// <summary>The shape under which the rows were written, which may have former names of members.</summary>
    public string KeyShape { get; set; } = keyShape;

    /// <summary>Null for a cell, and for a table that the machine does not declare.</summary>
    public KeyType? KeyType { get; init; }

    /// <summary>Set when the machine starts, if it declares the table.</summary>
    public DeclaredKeys? Keys { get; set; }

    /// <summary>The enum members that are written to snapshots.</summary>
    public ImmutableArray<string> SavedEnums { get; set; } = [];

    /// <summary>The type of the values; null for a stored table that the machine does not declare.</summary>
    public Type? ValueType { get; init; }

    public DirectRows Direct { get; } = new();

    /// <summary>A cell's value while it has no row.</summary>
    public object? Initial { get; init; }

    /// <summary>Whether a handler could change an object that it has read.</summary>
    public bool HasMutableValues { get; set; } = true;

    /// <summary>Gives the key of a value; null unless the table is tracked.</summary>
    public Func<object, object>? KeyOf { get; set; }

    public bool IsTracked => KeyOf is not null;

    /// <summary>
    /// Whether its rows may be packed. Read-only bytes compare by reference, and a packed row is copied at each read,
    /// so a handler could tell a replica that has packed the row from one that has not.
    /// </summary>
    public bool MayPack => ValueType != typeof(ReadOnlyMemory<byte>);

    /// <summary>Null unless this build declares an index or an expiry for it.</summary>
    public TableIndexes? Indexes { get; set; }

    /// <summary>
    /// The rows that the caller may see. They have a leader's <see cref="KeptWrites"/> only while it evaluates a batch,
    /// so a reader that knows nothing of those writes gets the committed state.
    /// </summary>
    public TableRows Rows
    {
        get => Undo is { HidesWrites: true } undo ? undo.CommittedRowsOf(this) : Uncommitted;
        set
        {
            Invariant.Holds(Undo is not { HidesWrites: true });
            Uncommitted = value;
        }
    }

    /// <summary>The rows with all writes, committed or not.</summary>
    public TableRows Uncommitted { get; set; } = new();

    /// <summary>The log that has, or has had, uncommitted writes of this table.</summary>
    public UndoLog? Undo { get; set; }

    /// <summary>What is replicated of the table, as opposed to what this build declares.</summary>
    public (string Name, string KeyShape, ImmutableArray<ValueForm> Forms, TableRows Rows) Contents
    {
        get => (Name, KeyShape, _forms, Rows);
        set => (Name, KeyShape, _forms, Rows) = value;
    }

    /// <summary>In the copy of a long query: why this build would misread the table.</summary>
    public string? WhyUnusable { get; private set; }

    /// <summary>Whether the name is that of a table which the library keeps for itself.</summary>
    public static bool IsHidden(string name) => name.StartsWith('~');

    public Row RowOf(ReadOnlySpan<byte> key, Payload? value) => value is null ? Row.Of(key, Row.NoValue, [])
        : RowOf(key, ValueForm.Of(value), value.Bytes.Span);

    public Row RowOf(ReadOnlySpan<byte> key, ValueForm form, ReadOnlySpan<byte> value)
    {
        if (_forms.IndexOf(form) is var index && index < 0) (index, _forms) = (_forms.Length, _forms.Add(form));
        return Row.Of(key, index + 1, value);
    }

    public bool Holds(Row row, Payload value) =>
        row.Value.Span.SequenceEqual(value.Bytes.Span) && FormOf(row) == ValueForm.Of(value);

    public bool HasBytes(Row row) => row.Form != Row.NoValue && _forms[row.Form - 1] == ValueForm.Bytes;

    public ValueForm? FormOf(Row row) => row.Form == Row.NoValue ? null : _forms[row.Form - 1];

    public Payload? ValueOf(Row row) => TableImage.ValueOf(row, _forms);

    /// <summary>Replaces the rows, and the list of serializers and manifests that they refer to.</summary>
    public void Replace(TableRows rows, ImmutableArray<ValueForm> forms) => (Rows, _forms) = (rows, forms);

    /// <inheritdoc cref="TableRows.CopyFor" />
    public StoredTable CopyFor(FrozenView view, string? whyUnusable)
    {
        var copy = (StoredTable)MemberwiseClone();
        (copy.Uncommitted, copy.Undo, copy.WhyUnusable) = (Rows.CopyFor(view), null, whyUnusable);
        return copy;
    }

    /// <inheritdoc cref="TableRows.Freeze" />
    public TableImage Freeze(long version = IRowFile.Latest) =>
        new(Name, KeyShape, SavedEnums, _forms, Rows.Freeze(version));
}

/// <summary>A table at one moment; any thread may read it.</summary>
internal sealed record TableImage(
    string Name, string KeyShape, ImmutableArray<string> KeyEnums, ImmutableArray<ValueForm> Forms, RowImage Rows)
{
    public static Payload? ValueOf(Row row, ImmutableArray<ValueForm> forms) => row.Form == Row.NoValue ? null
        : new Payload(forms[row.Form - 1].SerializerId, forms[row.Form - 1].Manifest, row.Value);
}

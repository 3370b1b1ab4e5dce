using System.Buffers;
using System.Text.Json;
using AkkaRaft.Consensus;
using AkkaRaft.Serialization;
using AkkaRaft.Serialization.Json;
using AkkaRaft.StateMachine;
using AkkaRaft.Storage;
using SQLitePCL;
using static SQLitePCL.raw;

namespace AkkaRaft.Tool;

/// <summary>Inserts some columns of a table's rows, and notes in each column what its values are.</summary>
internal sealed class SqlRowLoader : IDisposable
{
    const long LargestSafeInteger = 999_999_999_999_999;

    readonly SqlTable _table;
    readonly SqlDatabase? _database;
    readonly Dictionary<SqlColumn, Slot> _slots;
    readonly Slot?[] _keys;
    readonly Slot? _type;
    readonly NestedJson _nested = new();
    readonly ArrayBufferWriter<byte> _unescaped = new();

    sqlite3_stmt? _insert;
    bool _isRejected;
    (SqlLayout? Layout, Slot?[] Slots) _last = (null, []);

    /// <param name="table">The table.</param>
    /// <param name="columns">The columns to fill.</param>
    /// <param name="database">It gets a new table; null to look at the values only.</param>
    public SqlRowLoader(SqlTable table, IReadOnlyList<SqlColumn> columns, SqlDatabase? database)
    {
        (_table, _database) = (table, database);
        _slots = columns.Select((column, at) => new Slot(column, at + 1, column.Kind)).ToDictionary(one => one.Column);
        _keys = WithoutUnused([.. table.Keys.Select(key => SlotOf(key.Column))]);
        _type = SlotOf(table.TypeColumn);
        database?.Create(table);
        _insert = database?.PrepareInsert(table, columns);
    }

    /// <summary>False once a value has changed its column's type. The table must then be loaded again.</summary>
    public bool IsInserting => _insert is not null;

    /// <summary>Whether the table must be loaded again if the <see cref="LongNumbers"/> are reordered.</summary>
    public bool HasStandIns { get; private set; }

    /// <summary>A row that it rejects is neither read to its end nor inserted.</summary>
    public RowFilter? Filter { get; init; }

    public void Add(Row row)
    {
        _isRejected = false;
        var key = row.Key;
        for (var at = 0; at < _keys.Length && !key.IsEmpty; at++)
        {
            var part = KeyEncoding.Read(ref key);
            if (_keys[at] is not { } slot) continue;
            if (_table.Keys[at].Flags is { } flags && part is not null)
                PutText(slot, flags.OneByOne(Convert.ToString(part, CultureInfo.InvariantCulture)!));
            else PutKey(slot, part, _table.Keys[at].IsChar, _table.Keys[at].Enum);
        }

        if (row.Form != Row.NoValue && !_isRejected) AddValue(row);
        if (_insert is null) return;
        if (!_isRejected)
        {
            _database!.Step(_insert);
            sqlite3_reset(_insert);
        }

        sqlite3_clear_bindings(_insert);
    }

    public void Dispose()
    {
        _insert?.Dispose();
        _nested.Dispose();
    }

    // The parts of a key or a value that follow the last loaded one need not be parsed.
    static Slot?[] WithoutUnused(Slot?[] slots) => slots[..(Array.FindLastIndex(slots, slot => slot is not null) + 1)];

    Slot? SlotOf(SqlColumn? column) => column is null ? null : _slots.GetValueOrDefault(column);

    void AddValue(Row row)
    {
        var layout = _table.Open(row, out var value);
        if (!ReferenceEquals(layout, _last.Layout))
            _last = (layout, WithoutUnused([.. layout.Targets.Select(target => SlotOf(target.Column))]));
        if (_type is not null) PutText(_type, layout.TypeName);
        if (layout.Names is null)
        {
            if (_last.Slots is [{ } whole]) PutWhole(whole, layout, value);
            return;
        }

        var reader = new Utf8JsonReader(value.Span, isFinalBlock: true, layout.AfterNames);
        for (var at = 0; at < _last.Slots.Length && !_isRejected && reader.Read(); at++)
        {
            if (_last.Slots[at] is { } slot) Put(slot, ref reader, value, layout.Targets[at].Shape);
            else reader.Skip();
        }

        foreach (var (column, shape, json) in layout.Defaults)
        {
            if (SlotOf(column) is not { } slot) continue;
            var known = JsonInput.ReaderOf(json);
            Put(slot, ref known, json, shape);
        }
    }

    void PutWhole(Slot slot, SqlLayout layout, ReadOnlyMemory<byte> value)
    {
        if (layout.Form.SerializerId == JsonPayloadSerializer.Id)
        {
            var reader = new Utf8JsonReader(value.Span, new JsonReaderOptions { MaxDepth = NestedJson.MaxDepth });
            reader.Read();
            Put(slot, ref reader, value, layout.Targets[0].Shape);
            return;
        }

        switch (PayloadText.PlainValue(new Payload(layout.Form.SerializerId, layout.Form.Manifest, value)))
        {
            case string:
                PutText(slot, value.Span);
                break;
            case int number:
                PutInteger(slot, number);
                break;
            case long number:
                PutInteger(slot, number);
                break;
            default:
                if (Accepts(slot, SqlContent.Bytes)) Check(sqlite3_bind_blob(_insert, slot.Parameter, value.Span));
                break;
        }
    }

    void Put(Slot slot, ref Utf8JsonReader reader, ReadOnlyMemory<byte> row, RecordedShape shape)
    {
        if (reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject
            || shape.IsTime || shape.IsDuration || (shape.IsFlags && reader.TokenType == JsonTokenType.Number))
        {
            var start = (int)reader.TokenStartIndex;
            reader.Skip();
            var json = _nested.Render(row[start..(int)reader.BytesConsumed], shape, slot.Column.MissingInside);
            var rendered = new Utf8JsonReader(json);
            rendered.Read();
            if (json[0] is not ((byte)'[' or (byte)'{')) PutScalar(slot, ref rendered);
            else if (Accepts(slot, SqlContent.Json)) Bind(slot, json);
        }
        else if (reader.TokenType == JsonTokenType.String && shape.IsEnum)
        {
            PutText(slot, shape.EnumName(reader.GetString()!));
        }
        else
        {
            PutScalar(slot, ref reader);
        }
    }

    void PutScalar(Slot slot, ref Utf8JsonReader reader)
    {
        switch (reader.TokenType)
        {
            case JsonTokenType.True or JsonTokenType.False:
                PutBoolean(slot, reader.GetBoolean());
                break;
            case JsonTokenType.Number or JsonTokenType.String when slot.Column.IsFloat
                && double.TryParse(reader.ValueSpan, CultureInfo.InvariantCulture, out var number):
                PutFloat(slot, number);
                break;
            case JsonTokenType.Number:
                PutNumber(slot, reader.ValueSpan);
                break;
            case JsonTokenType.String when reader.ValueIsEscaped:
                var text = _unescaped.GetSpan(reader.ValueSpan.Length);
                PutText(slot, text[..reader.CopyString(text)]);
                break;
            case JsonTokenType.String:
                PutText(slot, reader.ValueSpan);
                break;
        }
    }

    // Each part is written as a member of its type would be, so that a key can be joined with a member.
    void PutKey(Slot slot, object? part, bool isChar, Dictionary<string, string> enumNames)
    {
        if (part is null) return;
        if (enumNames.Count > 0 && enumNames.TryGetValue(TextOf(part), out var name)) PutText(slot, name);
        else if (part is long letter && isChar) PutText(slot, $"{(char)letter}");
        else if (part is long integer) PutInteger(slot, integer);
        else if (part is bool flag) PutBoolean(slot, flag);
        else if (part is double number) PutFloat(slot, number);
        else if (part is TimeSpan duration) PutKey(slot, SqlTimes.SecondsOf(duration), isChar, enumNames);
        else if (part is decimal or ulong) PutNumber(slot, Encoding.ASCII.GetBytes(TextOf(part)));
        else PutText(slot, TextOf(part));

        static string TextOf(object part) => part switch
        {
            byte[] bytes => Convert.ToBase64String(bytes),
            DateTime time => SqlTimes.TextOf(time),
            DateOnly date => date.ToString("O", CultureInfo.InvariantCulture),
            TimeOnly time => TextOf(time.ToTimeSpan()),
            _ => Convert.ToString(part, CultureInfo.InvariantCulture)!,
        };
    }

    void PutNumber(Slot slot, ReadOnlySpan<byte> text)
    {
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var integer))
        {
            PutInteger(slot, integer);
            return;
        }

        var number = double.Parse(text, CultureInfo.InvariantCulture);
        var (hasExponent, point) = (text.ContainsAny("eE"u8), text.IndexOf((byte)'.'));
        if (!hasExponent && point >= 0) slot.Column.Scale = Math.Max(slot.Column.Scale, text.Length - point - 1);
        var exact = !hasExponent && ExactNumber.IsShort(text) ? null : ExactNumber.Parse(text);

        // Without a schema, a longer number that floating point holds exactly is probably a double.
        var content = !hasExponent && point < 0 ? SqlContent.LargeInteger
            : !slot.Column.IsDecimal && double.IsFinite(number) && exact?.CompareTo(ExactNumber.Of(number)) == 0
                ? SqlContent.Float
            : SqlContent.Decimal;
        if (!Accepts(slot, content)) return;
        if (exact is { } all && content != SqlContent.Float) Bind(slot, all);
        else Check(sqlite3_bind_double(_insert, slot.Parameter, number));
    }

    void PutInteger(Slot slot, long number)
    {
        var isSafe = number is >= -LargestSafeInteger and <= LargestSafeInteger;
        if (!Accepts(slot, isSafe ? SqlContent.Integer : SqlContent.LargeInteger)) return;
        if (slot.Column == Filter?.Column && slot.Kind == SqlContent.Integer && Filter.Rejects(number))
            _isRejected = true;
        else if (!isSafe && slot.Kind is SqlContent.Decimal or SqlContent.Float) Bind(slot, new ExactNumber(number, 0));
        else Check(sqlite3_bind_int64(_insert, slot.Parameter, number));
    }

    // SQLite stores NaN as null.
    void PutFloat(Slot slot, double number)
    {
        if (Accepts(slot, SqlContent.Float)) Check(sqlite3_bind_double(_insert, slot.Parameter, number));
    }

    void PutBoolean(Slot slot, bool flag)
    {
        if (Accepts(slot, SqlContent.Boolean)) Check(sqlite3_bind_int(_insert, slot.Parameter, flag ? 1 : 0));
    }

    void PutText(Slot slot, string text) => PutText(slot, Encoding.UTF8.GetBytes(text));

    void PutText(Slot slot, ReadOnlySpan<byte> text)
    {
        if (!Accepts(slot, SqlCollation.LooksLikeTime(text) ? SqlContent.Time : SqlContent.Text)) return;
        if (slot.Column == Filter?.Column && Filter.Rejects(text)) _isRejected = true;
        else Bind(slot, text);
    }

    // An empty span has no address, which SQLite takes for null.
    void Bind(Slot slot, ReadOnlySpan<byte> text) => Check(text.IsEmpty
        ? sqlite3_bind_text(_insert, slot.Parameter, "")
        : sqlite3_bind_text(_insert, slot.Parameter, text));

    void Bind(Slot slot, ExactNumber number)
    {
        HasStandIns = true;
        Check(sqlite3_bind_double(_insert, slot.Parameter, _database!.LongNumbers.NumberFor(number)));
    }

    void Check(int code) => _database!.Check(code);

    /// <summary>Notes what a value is, and returns whether it should be bound.</summary>
    bool Accepts(Slot slot, SqlContent content)
    {
        if ((slot.Column.Seen & content) != 0) return _insert is not null;
        slot.Column.Seen |= content;
        if (slot.Column.Kind == slot.Kind) return _insert is not null;
        _insert?.Dispose();
        _insert = null;
        return false;
    }

    sealed record Slot(SqlColumn Column, int Parameter, SqlContent Kind);
}

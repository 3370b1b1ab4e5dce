using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using AkkaRaft.Serialization;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.StateMachine;

/// <summary>Splits the lines that <c>state --json</c> and <c>sql --json</c> print into keys and values.</summary>
/// <remarks>
/// A line of <c>state</c> has the members <c>table</c>, <c>key</c>, <c>type</c> and <c>value</c>. One of <c>sql</c> has
/// columns: those of the key, <c>_type</c>, and either the row's members or <c>value</c>.
/// </remarks>
internal sealed class RowLineReader
{
    static readonly JsonDocumentOptions Lenient = new()
    {
        MaxDepth = 1000, CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true,
    };

    readonly Proto.RowLines _lines;
    readonly KeyParser _keys;
    readonly IReadOnlyList<Type> _keyParts;
    readonly string[] _keyColumns;
    readonly Dictionary<Type, HashSet<string>> _members;
    readonly ArrayBufferWriter<byte> _json = new();

    public RowLineReader(EditedTable table, IPayloadCodec codec, Proto.RowLines lines)
    {
        (Table, _lines) = (table, lines);
        _members = table.Classes.ToDictionary(type => type, type => MembersOf(type, codec));
        _keys = new KeyParser(table.Table.KeyShape);
        _keyParts = table.Table.KeyType?.Parts ?? [];
        // As in sql, a member keeps its name, and the key's column makes way.
        _keyColumns = [.. _keyParts.Select((_, at) => _keyParts.Count == 1 ? "key" : $"key{at + 1}")
            .Select(name => IsMember(name) ? $"{name}_2" : name)];
    }

    public EditedTable Table { get; }

    /// <summary>Calls the action with each row and its line number. The JSON is valid until that returns.</summary>
    /// <exception cref="EditException">Its message begins with the number of the line.</exception>
    public void ForEach(Action<GivenRow, long> action)
    {
        var (text, number) = (_lines.Text.Memory, _lines.FirstLine - 1);
        foreach (var range in text.Span.Split((byte)'\n'))
        {
            number++;
            if (text.Span[range].Trim(" \t\r"u8).IsEmpty) continue;
            try
            {
                action(Read(text[range]), number);
            }
            catch (EditException wrong)
            {
                throw new EditException($"Line {number}: {wrong.Message}");
            }
        }
    }

    /// <summary>The error for a line without a key.</summary>
    public EditException NoKey() => new($"It has no key. Add {string.Join(" and ", _keyColumns.Select(Quoted))}, as "
        + $"in: select {string.Join(", ", _keyColumns)}, ...");

    static string Quoted(string name) => $"\"{name}\"";

    static HashSet<string> MembersOf(Type type, IPayloadCodec codec)
    {
        var hasMembers = !PlainTypes.IsPlain(type) && !type.IsEnum && !type.IsAbstract && type != typeof(object)
            && codec.Converters.Find(type) is null && !codec.IsBound(type);
        return new(hasMembers ? codec.Contracts.Of(type).Members.Select(member => member.Name) : [],
            StringComparer.OrdinalIgnoreCase);
    }

    // sql prints an enum by its name, a char as text and a duration in seconds. A boolean expression is a number.
    static string? TextOfPart(JsonElement part, Type type) => part.ValueKind switch
    {
        // Enum.TryParse would combine the names into the number of another member.
        JsonValueKind.String when type.IsEnum && !type.IsDefined(typeof(FlagsAttribute), inherit: false)
            && part.GetString()!.Contains(',', StringComparison.Ordinal)
            => throw new EditException($"\"{part}\" is not one member of {type.Name}."),
        JsonValueKind.String when type.IsEnum && Enum.TryParse(type, part.GetString(), ignoreCase: true, out var member)
            => ((Enum)member).ToString("D"),
        JsonValueKind.String when type == typeof(char) && part.GetString() is [var letter] => $"{(int)letter}",
        JsonValueKind.Number when type == typeof(TimeSpan) =>
            TimeSpan.FromTicks((long)(part.GetDecimal() * TimeSpan.TicksPerSecond)).ToString(),
        JsonValueKind.Array or JsonValueKind.Object => throw new EditException($"{part} is not a part of a key."),
        _ => KeyParser.TextOf(part),
    };

    static bool IsOfState(JsonElement line) =>
        line.GetPropertyCount() is 3 or 4 && line.TryGetProperty("table"u8, out _)
        && line.TryGetProperty("key"u8, out _) && line.TryGetProperty("value"u8, out _)
        && (line.GetPropertyCount() == 3 || line.TryGetProperty("type"u8, out _));

    bool IsMember(string name) => _members.Values.Any(names => names.Contains(name));

    GivenRow Read(ReadOnlyMemory<byte> text)
    {
        _json.ResetWrittenCount();
        try
        {
            using var document = JsonDocument.Parse(text, Lenient);
            var line = document.RootElement;
            if (line.ValueKind != JsonValueKind.Object) throw new JsonException("It is another kind of value.");
            return IsOfState(line) ? ReadState(line) : ReadColumns(line);
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException or FormatException
            or OverflowException)
        {
            throw new EditException("It is not one JSON object, as sql --json and state --json print for each row. "
                + wrong.Message.Split(" LineNumber:")[0]);
        }
    }

    GivenRow ReadState(JsonElement line)
    {
        var (table, key) = (line.GetProperty("table"u8), line.GetProperty("key"u8));
        if (!table.ValueEquals(Table.Table.Name))
            throw new EditException($"It is a row of \"{table}\", and not of \"{Table.Table.Name}\". To copy it "
                + "there, change the member \"table\" of each line.");
        _json.Write(JsonMarshal.GetRawUtf8Value(line.GetProperty("value"u8)));
        JsonElement[] parts = Table.IsCell ? []
            : _keyParts.Count > 1 && key.ValueKind == JsonValueKind.Array ? [.. key.EnumerateArray()]
            : [key];
        return new GivenRow(KeyOf(parts), _json.WrittenMemory, TextIn(line, "type"));
    }

    GivenRow ReadColumns(JsonElement line)
    {
        var parts = new JsonElement[_keyColumns.Length];
        var type = TextIn(line, ShownTypes.Member);
        var own = type is not null && ShownTypes.Named(type, Table.Classes) is [var named] ? _members[named] : null;
        var (columns, last) = (0, default(JsonProperty));
        _json.Write("{"u8);
        foreach (var column in line.EnumerateObject())
        {
            if (KeyColumnOf(column) is >= 0 and var at)
            {
                parts[at] = parts[at].ValueKind == JsonValueKind.Undefined ? column.Value
                    : throw new EditException($"It has \"{column.Name}\" twice.");
            }
            else if (!column.NameEquals(ShownTypes.Member) && !IsOfOtherClass(column, own))
            {
                WriteMember(column);
                (columns, last) = (columns + 1, column);
            }
        }

        _json.Write("}"u8);
        if (columns == 1 && last.NameEquals("value"u8) && !IsMember("value"))
        {
            _json.ResetWrittenCount();
            _json.Write(JsonMarshal.GetRawUtf8Value(last.Value));
        }
        else if (columns > 0 && _members.Values.All(names => names.Count == 0))
        {
            // A dictionary would take any columns as its entries.
            throw new EditException("The table's rows have no members. Besides the key, give only \"value\".");
        }

        var given = parts.Count(part => part.ValueKind != JsonValueKind.Undefined);
        if (given < parts.Length && (given > 0 || !Table.Table.IsTracked)) throw NoKey();
        return new GivenRow(given < parts.Length ? null : KeyOf(parts), _json.WrittenMemory, type);
    }

    static string? TextIn(JsonElement line, string name) =>
        line.TryGetProperty(name, out var text) ? text.GetString() : null;

    int KeyColumnOf(JsonProperty column)
    {
        for (var at = 0; at < _keyColumns.Length; at++)
        {
            if (column.NameEquals(_keyColumns[at])) return at;
        }

        return -1;
    }

    // A table with subclasses has the columns of all of them.
    bool IsOfOtherClass(JsonProperty column, HashSet<string>? own) => own is not null
        && column.Value.ValueKind == JsonValueKind.Null && !own.Contains(column.Name) && IsMember(column.Name);

    // The reader of the value accepts the last comma.
    void WriteMember(JsonProperty column)
    {
        _json.Write("\""u8);
        _json.Write(JsonMarshal.GetRawUtf8PropertyName(column));
        _json.Write("\":"u8);
        _json.Write(JsonMarshal.GetRawUtf8Value(column.Value));
        _json.Write(","u8);
    }

    byte[] KeyOf(JsonElement[] parts)
    {
        if (Table.IsCell) return [];
        if (parts.Length != _keyParts.Count)
            throw new EditException($"Its key has {parts.Length} parts, and the table's keys have {_keyParts.Count}.");
        string?[] texts = [.. parts.Zip(_keyParts, TextOfPart)];
        return texts is [null] ? throw new EditException("Its key is null.")
            : EditedTable.KeyOf(() => _keys.Whole(texts));
    }
}

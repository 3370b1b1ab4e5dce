using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Unicode;
using AkkaRaft.Samples.Common;
using AkkaRaft.Tool;

namespace AkkaRaft.Samples.Hashmap.Driving;

/// <summary>A line of drive's input.</summary>
/// <param name="Id">Its id as JSON text, unchanged.</param>
/// <param name="Operation">The operation; null for an invalid line.</param>
/// <param name="Error">Why the line is invalid; null if it is valid.</param>
public sealed record DriveLine(string Id, object? Operation, string? Error)
{
    const string LineEnds =
        "Lines end with LF or CRLF; if yours end with CR alone: tr '\\r' '\\n' < FILE | hashmap drive";

    const string CodePage = "If the input is in an old code page, make UTF-8 of it: "
        + "iconv -f WINDOWS-1252 -t UTF-8 FILE | hashmap drive";

    const string Utf16 =
        "It has NUL bytes, as UTF-16 without a byte order mark has. Make UTF-8 of it: "
        + "iconv -f UTF-16LE -t UTF-8 FILE | hashmap drive";

    /// <summary>Options of a get; null for linearizable at the leader.</summary>
    public ReadOptions? Read { get; init; }

    /// <summary>The placeholder for a line that is too long.</summary>
    public static readonly DriveLine TooLong =
        Unreadable($"It is longer than {LineReader.MaxLineBytes} bytes. {LineEnds}");

    /// <summary>Reads a line.</summary>
    public static DriveLine Parse(ReadOnlyMemory<byte> line)
    {
        var fault = EncodingFaultIn(line.Span);
        try
        {
            using var document = JsonValue.ParseLine(line);
            var root = document.RootElement;
            if (root.ValueKind != JsonValueKind.Object)
            {
                var kind = root.ValueKind.ToString().ToLowerInvariant();
                return Unreadable(fault ?? $"It is a JSON {kind}, not an object.");
            }

            var id = IdOf(root);
            if (fault is not null) return new DriveLine(id, null, fault);
            try
            {
                var operation = OperationOf(root);
                return new DriveLine(id, operation, null) { Read = operation is Get ? ReadOf(root) : null };
            }
            catch (FormatException problem)
            {
                return new DriveLine(id, null, problem.Message);
            }
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            return Unreadable(fault
                ?? (HasLoneReturn(line.Span)
                    ? $"It has carriage returns (CR) within it. {LineEnds}"
                    : $"It is no JSON object: {JsonValue.Reason(line.Span, problem)}"));
        }
    }

    /// <summary>An invalid line without an id.</summary>
    public static DriveLine Unreadable(string error) => new(JsonValue.Null, null, error);

    static string? EncodingFaultIn(ReadOnlySpan<byte> line) =>
        line.Contains((byte)0) ? Utf16
        : System.Text.Unicode.Utf8.IsValid(line) ? null
        : $"It is not text in UTF-8. {CodePage}";

    // JSON treats a lone CR as whitespace, even if the user meant it as a line ending.
    static bool HasLoneReturn(ReadOnlySpan<byte> line) => line.TrimEnd(" \t\r"u8).Contains((byte)'\r');

    // 7.0 stays 7.0. An object is rewritten, as it may have a line break.
    static string IdOf(JsonElement root)
    {
        if (!root.TryGetProperty("id", out var id)) return JsonValue.Null;
        if (!Utf8.IsValid(JsonMarshal.GetRawUtf8Value(id))) return JsonValue.Null;
        if (id.ValueKind is not (JsonValueKind.Object or JsonValueKind.Array)) return id.GetRawText();
        return JsonValue.TryWrite(id, out var text, out _) ? text : JsonValue.Null;
    }

    static object OperationOf(JsonElement root)
    {
        var op = Text(root, "op");
        object operation = op switch
        {
            "get" => new Get(Text(root, "key")),
            "put" => new Put(Text(root, "key"), Value(root, "value")),
            "cas" => new Cas(Text(root, "key"), Value(root, "expected"), Value(root, "value")),
            "delete" => new Delete(Text(root, "key")),
            "add" => new Add(Text(root, "key"), Value(root, "value")),
            _ => throw new FormatException($"There is no op \"{op}\". The ops are get, put, cas, delete and add."),
        };
        return MapState.RefusalOf(operation) is { } refusal ? throw new FormatException(refusal) : operation;
    }

    // No local reads: a linearizability checker cannot judge them.
    static ReadOptions? ReadOf(JsonElement root)
    {
        var consistency = OptionalText(root, "consistency") switch
        {
            null or "linearizable" => ReadConsistency.Linearizable,
            "lease" => ReadConsistency.Lease,
            var other =>
                throw new FormatException($"There is no consistency \"{other}\". There are linearizable and lease."),
        };
        var node = OptionalText(root, "node") is { } id ? ReadFrom.Node(NodeId.Parse(id)) : null;
        return node is null && consistency == ReadConsistency.Linearizable
            ? null
            : new ReadOptions { Consistency = consistency, From = node };
    }

    static string? OptionalText(JsonElement root, string name) =>
        root.TryGetProperty(name, out var given) && given.ValueKind != JsonValueKind.Null ? Text(root, name) : null;

    static string Text(JsonElement root, string name)
    {
        if (!root.TryGetProperty(name, out var value) || value.ValueKind != JsonValueKind.String)
            throw new FormatException($"\"{name}\" is missing or no string.");
        try
        {
            return value.GetString()!;
        }
        catch (InvalidOperationException problem)
        {
            throw new FormatException($"\"{name}\" is not text: {problem.Message}", problem);
        }
    }

    static string Value(JsonElement root, string name)
    {
        if (!root.TryGetProperty(name, out var given)) throw new FormatException($"\"{name}\" is missing.");
        return JsonValue.TryWrite(given, out var value, out var error)
            ? value
            : throw new FormatException($"\"{name}\": {error}");
    }
}

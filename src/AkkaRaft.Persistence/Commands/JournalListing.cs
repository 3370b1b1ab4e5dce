using System.CommandLine;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Persistence.Formats;

namespace AkkaRaft.Persistence.Commands;

/// <summary>An event's payload, for display.</summary>
/// <param name="Type">The name of its type; empty if that is not known.</param>
/// <param name="Value">Its content.</param>
/// <param name="Error">Why its serializer cannot read it; null if it can, or was not asked.</param>
internal sealed record ShownEvent(string Type, JsonNode? Value, string? Error = null)
{
    /// <summary>The line around the value must stay within the writer's depth of 64.</summary>
    public const int MaxDepth = 60;
}

/// <summary>
/// One of the commands <c>journal ids</c>, <c>events</c> and <c>snapshots</c>. The tool and the service both have them,
/// and differ only in how they connect and show an event.
/// </summary>
internal sealed class JournalListing
{
    public const string IfEmpty = "There are none.";

    static readonly JsonSerializerOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    readonly Argument<string> _id = new("id") { Description = "The persistence id." };
    readonly Option<long?> _from = new("--from") { Description = "The lowest sequence number.", HelpName = "NUMBER" };
    readonly Option<long?> _to = new("--to") { Description = "The highest one.", HelpName = "NUMBER" };
    readonly Option<bool> _json = new("--json") { Description = "Print one JSON object per line." };
    readonly PageKind _kind;

    JournalListing(PageKind kind, string name, string description)
    {
        _kind = kind;
        Command = kind == PageKind.Ids ? new(name, description) { _json }
            : new(name, description) { _id, _from, _to, _json };
    }

    /// <summary>The command, without an action.</summary>
    public Command Command { get; }

    public static IReadOnlyList<JournalListing> CreateAll() =>
    [
        new(PageKind.Ids, "ids", "Lists the persistence ids, in the order of their first write."),
        new(PageKind.EventsOfId, "events", "Lists the events of an id, except deleted ones."),
        new(PageKind.Snapshots, "snapshots", "Lists the snapshots of an id, newest first."),
    ];

    public PageQuery QueryOf(ParseResult result)
    {
        if (_kind == PageKind.Ids) return new PageQuery(_kind, "", 0, long.MaxValue);
        var query = new PageQuery(_kind, result.GetRequiredValue(_id),
            Math.Max(result.GetValue(_from) ?? 1, 1) - 1, result.GetValue(_to) ?? long.MaxValue);
        return _kind == PageKind.Snapshots ? query with { IsBackward = true, Ticks = (0, long.MaxValue) } : query;
    }

    /// <summary>The line for one entry of the query. The caller escapes its control characters.</summary>
    public string LineOf(ParseResult result, PageEntry entry, Func<Payload, ShownEvent> show)
    {
        var line = _kind switch
        {
            PageKind.Ids => new JsonObject { ["id"] = Encoding.UTF8.GetString(entry.Bytes.Span) },
            PageKind.EventsOfId => OfEvent(entry, show),
            _ => OfSnapshot(entry),
        };
        return result.GetValue(_json) ? line.ToJsonString(Readable) : TextOf(line);
    }

    static JsonObject OfEvent(PageEntry entry, Func<Payload, ShownEvent> show)
    {
        var body = EventBody.Read(EventRow.Read(entry.Bytes).Body);
        var shown = show(body.Payload);
        var line = new JsonObject
        {
            ["number"] = entry.Position,
            ["time"] = TimeOf(body.Timestamp),
            ["type"] = shown.Type.Length > 0 ? shown.Type : null,
            ["tags"] = body.Tags.Length == 0 ? null : new JsonArray([.. body.Tags.Select(tag => (JsonNode)tag)]),
            ["value"] = shown.Value,
        };
        if (shown.Error is not null) line["error"] = shown.Error;
        return line;
    }

    static JsonObject OfSnapshot(PageEntry entry)
    {
        var reader = new ByteReader(entry.Bytes);
        return new() { ["number"] = entry.Position, ["time"] = TimeOf(reader.Number()), ["bytes"] = reader.Number() };
    }

    static string? TimeOf(long ticks) => ticks > 0 && ticks <= DateTime.MaxValue.Ticks
        ? new DateTime(ticks, DateTimeKind.Utc).ToString("yyyy-MM-ddTHH:mm:ss.fffZ", CultureInfo.InvariantCulture)
        : null;

    static string TextOf(JsonObject line) => string.Join("  ", line.Where(member => member.Value is not null)
        .Select(member => member.Key switch
        {
            "id" or "time" or "type" => (string?)member.Value,
            "bytes" => $"{member.Value} bytes",
            "error" => $"unreadable: {(string?)member.Value}",
            _ => member.Value!.ToJsonString(Readable),
        }));
}

using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using AkkaRaft.Persistence.Formats;
using AkkaRaft.Serialization;

namespace AkkaRaft.Tool;

/// <summary><c>journal</c>: lists the ids, events and snapshots of a group of AkkaRaft.Persistence.</summary>
internal static class JournalCommands
{
    const string Group = "persistence";

    /// <summary>The id of Akka's Newtonsoft serializer, whose bytes are JSON.</summary>
    const int AkkaJson = 1;

    public static Command Create(OperatorProgram app)
    {
        var (from, to) = (Number("--from", "The lowest sequence number."), Number("--to", "The highest one."));
        var id = new Argument<string>("id") { Description = "The persistence id." };
        return new Command("journal", "Lists what persistent actors have stored in a running group. Read-only; does "
            + "not need the application's types. Exit code 1 if there is nothing.")
        {
            List(app, new("ids", "Lists the persistence ids, in the order of their first write."),
                _ => new(PageKind.Ids, "", 0, long.MaxValue), OfId),
            List(app, new("events", "Lists the events of an id, except deleted ones.") { id, from, to },
                result => QueryOf(result, PageKind.EventsOfId), OfEvent),
            List(app, new("snapshots", "Lists the snapshots of an id, newest first.") { id, from, to },
                result => QueryOf(result, PageKind.Snapshots) with { IsBackward = true, Ticks = (0, long.MaxValue) },
                OfSnapshot),
        };

        PageQuery QueryOf(ParseResult result, PageKind kind) => new(kind, result.GetRequiredValue(id),
            Math.Max(result.GetValue(from) ?? 1, 1) - 1, result.GetValue(to) ?? long.MaxValue);
    }

    static Option<long?> Number(string name, string description) =>
        new(name) { Description = description, HelpName = "NUMBER" };

    static Command List(OperatorProgram app, Command command, Func<ParseResult, PageQuery> queryOf,
        Func<PageEntry, JsonObject> describe)
    {
        var options = new ClientOptionSet(app, TimeSpan.FromSeconds(10)) { UsualGroup = new GroupId(Group) };
        var json = DataSource.NewJson();
        command.Add(json);
        options.AddTo(command);
        command.SetAction((result, _) => ReplicaCommands.Run(app, options.Read(result), (client, _) =>
        {
            var lines = Read(client, queryOf(result)).Select(describe)
                .Select(line => result.GetValue(json) ? line.ToJsonString(ReplicaCommands.Readable) : TextOf(line));
            return DataSource.Print(lines, "There are none.");
        }));
        return command;
    }

    static async IAsyncEnumerable<PageEntry> Read(RaftClient client, PageQuery query)
    {
        while (!query.IsEmpty)
        {
            var page = Page.Read(await client.Query<byte[]>(query.ToBytes()));
            foreach (var entry in page.Entries) yield return entry;
            // What is written meanwhile is left out, or the list might never end.
            query = query.Following(page);
            if (query.Through > page.End) query = query with { Through = page.End };
        }
    }

    static JsonObject OfId(PageEntry entry) => new() { ["id"] = Encoding.UTF8.GetString(entry.Bytes.Span) };

    static JsonObject OfEvent(PageEntry entry)
    {
        var body = EventBody.Read(EventRow.Read(entry.Bytes).Body);
        var payload = new Consensus.Payload(body.Payload.Serializer, body.Payload.Manifest, body.Payload.Bytes);
        return new()
        {
            ["number"] = entry.Position,
            ["time"] = TimeOf(body.Timestamp),
            ["type"] = PayloadText.TypeOf(payload) is { Length: > 0 } type ? type : null,
            ["tags"] = body.Tags.Length == 0 ? null : new JsonArray([.. body.Tags.Select(tag => (JsonNode)tag)]),
            ["value"] = ValueOf(payload),
        };
    }

    static JsonObject OfSnapshot(PageEntry entry)
    {
        var reader = new ByteReader(entry.Bytes);
        return new() { ["number"] = entry.Position, ["time"] = TimeOf(reader.Number()), ["bytes"] = reader.Number() };
    }

    static JsonNode? ValueOf(Consensus.Payload payload)
    {
        // The line around it must stay within the writer's depth of 64.
        var shallow = new JsonDocumentOptions { MaxDepth = 60 };
        try
        {
            return payload.SerializerId == AkkaJson ? JsonNode.Parse(payload.Bytes.Span, documentOptions: shallow)
                : JsonNode.Parse(PayloadText.Of(payload, raw: false), documentOptions: shallow);
        }
        catch (JsonException)
        {
            // It is still worth showing, as text.
            return PayloadText.Of(payload, raw: false);
        }
    }

    static string? TimeOf(long ticks) => ticks > 0 && ticks <= DateTime.MaxValue.Ticks
        ? RaftArchiveRange.TextOf(new DateTimeOffset(ticks, TimeSpan.Zero))
        : null;

    static string TextOf(JsonObject line) => string.Join("  ", line.Where(member => member.Value is not null)
        .Select(member => member.Key switch
        {
            "id" or "time" or "type" => UnreadableFormat.Printable((string?)member.Value, int.MaxValue),
            "bytes" => $"{member.Value} bytes",
            _ => member.Value!.ToJsonString(ReplicaCommands.Readable),
        }));
}

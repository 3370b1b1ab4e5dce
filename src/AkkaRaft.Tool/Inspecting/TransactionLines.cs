using System.Text.Json;

namespace AkkaRaft.Tool;

/// <summary>Formats a transaction's JSON for the text output of <c>log</c>.</summary>
internal static class TransactionLines
{
    // A stored value has up to 1,000 levels.
    public static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1010 };

    /// <param name="json">The transaction.</param>
    /// <param name="listsWrites">Whether each write gets a line. Otherwise the summary counts the writes.</param>
    /// <param name="filter">Selects the writes that get a line; null for all.</param>
    /// <returns>What continues the entry's own line, and the indented lines that follow it.</returns>
    public static (string Summary, string Writes) Of(string json, bool listsWrites, WriteFilter? filter)
    {
        using var document = JsonDocument.Parse(json, Deep);
        var summary = string.Concat(document.RootElement.EnumerateObject().Where(member => member.Name != "writes")
            .Select(Labeled));
        var (writes, lines) = (WritesIn(document), new StringBuilder());
        if (!listsWrites) return (writes.Count == 0 ? summary : $"{summary}  writes: {Counted(writes)}", "");
        foreach (var write in writes.Where(write => filter?.Matches(write) != false)) Append(write, lines);
        return (summary, lines.ToString());
    }

    public static bool HasWrite(string json, WriteFilter filter)
    {
        using var document = JsonDocument.Parse(json, Deep);
        return WritesIn(document).Exists(filter.Matches);
    }

    static List<JsonElement> WritesIn(JsonDocument transaction) =>
        transaction.RootElement.TryGetProperty("writes", out var writes) ? [.. writes.EnumerateArray()] : [];

    // Clearing is named, because that one write may be the largest change of all.
    static string Counted(List<JsonElement> writes) => string.Join(", ", writes
        .CountBy(write => !write.TryGetProperty("table", out var table) ? $"{write.GetProperty("op")}"
            : write.GetProperty("op").ValueEquals("clear") ? $"clear of {table}" : $"in {table}")
        .Select(kind => $"{kind.Value} {kind.Key}"));

    // A row reads as in the output of state: without its type, and a cell without a key.
    static void Append(JsonElement write, StringBuilder lines)
    {
        var isRow = write.TryGetProperty("table", out _);
        lines.Append('\n');
        foreach (var member in write.EnumerateObject())
        {
            lines.Append(member.Name switch
            {
                "type" when isRow => "",
                "key" when member.Value.ValueKind == JsonValueKind.Null => "",
                "op" or "table" or "feed" or "id" or "type" => $"  {member.Value.GetString()}",
                "name" or "value" => $"  {member.Value.GetRawText()}",
                "key" when isRow => $"  {member.Value.GetRawText()}",
                _ => Labeled(member),
            });
        }
    }

    static string Labeled(JsonProperty member) => (member.Name, member.Value.ValueKind) switch
    {
        ("error", JsonValueKind.Null) => "",
        (not "result", JsonValueKind.True) => $"  {member.Name}",
        _ => $"  {member.Name}: {member.Value.GetRawText()}",
    };
}

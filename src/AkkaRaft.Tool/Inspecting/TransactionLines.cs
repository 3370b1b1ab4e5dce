using System.Text.Json;

namespace AkkaRaft.Tool;

/// <summary>Formats a transaction's JSON for the text output of <c>log</c>, with one line for each write.</summary>
internal static class TransactionLines
{
    // A stored value has up to 1,000 levels.
    static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1010 };

    /// <returns>What continues the entry's own line, and the indented lines that follow it.</returns>
    public static (string Summary, string Writes) Of(string json)
    {
        using var document = JsonDocument.Parse(json, Deep);
        var (summary, writes) = (new StringBuilder(), new StringBuilder());
        foreach (var member in document.RootElement.EnumerateObject())
        {
            if (member.Name != "writes") summary.Append(Labeled(member));
            else foreach (var write in member.Value.EnumerateArray()) Append(write, writes);
        }

        return (summary.ToString(), writes.ToString());
    }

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

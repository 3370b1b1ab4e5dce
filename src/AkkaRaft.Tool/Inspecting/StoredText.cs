using System.Text.Json;

namespace AkkaRaft.Tool;

/// <summary>Formats log entries and rows, as text or as JSON lines.</summary>
internal static class StoredText
{
    public static bool IsOf(RaftStoredEntry entry, string? type) => type is null
        || new[] { entry.Kind, entry.Type, entry.Type?.Split('.', '+')[^1] }
            .Contains(type, StringComparer.OrdinalIgnoreCase);

    static string TimeOf(RaftStoredEntry entry) => RaftArchiveRange.TextOf(entry.Time);

    public static string TextOf(RaftStoredEntry entry, bool listsWrites = true, WriteFilter? filter = null,
        LogIndex? original = null)
    {
        var (content, writes) = entry.IsTransaction ? TransactionLines.Of(entry.Json, listsWrites, filter)
            : ($"  {entry.Json}", "");
        return $"{entry.Id.Index}  term {entry.Id.Term}  {TimeOf(entry)}  {entry.Type ?? entry.Kind}{content}"
            + (original is null ? "" : $"  repeats: {original}")
            + (entry.Failure is { } failure ? $"  failed: {Quoted(failure)}" : "") + writes;
    }

    public static string TextOf(RaftStoredRow row) => row.Table is null ? row.Value
        : row.Key == "null" ? $"{row.Table}  {row.Value}"
        : $"{row.Table}  {row.Key}  {row.Value}";

    public static string JsonOf(RaftStoredEntry entry) => JsonOf(entry, null);

    public static string JsonOf(RaftStoredEntry entry, LogIndex? original) =>
        $"{{\"index\":{entry.Id.Index},\"term\":{entry.Id.Term},\"time\":\"{TimeOf(entry)}\","
        + $"\"kind\":\"{entry.Kind}\",\"type\":{Quoted(entry.Type)},\"session\":{Quoted(entry.Session)},"
        + $"\"failure\":{Quoted(entry.Failure)},{(entry.IsTransaction ? "\"transaction\":true," : "")}"
        + (original is null ? "" : $"\"repeats\":{original},")
        + $"\"value\":{entry.Json}}}";

    public static string JsonOf(RaftStoredRow row) =>
        $"{{\"table\":{Quoted(row.Table)},\"key\":{row.Key},\"type\":{Quoted(row.Type)},\"value\":{row.Value}}}";

    public static string Quoted(string? text) => JsonSerializer.Serialize(text, ReplicaCommands.Readable);
}

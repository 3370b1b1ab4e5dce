using System.Text.Json;

namespace AkkaRaft.Tool;

/// <summary>
/// Finds the original of a command that a client has sent again. Both are in the log, with the same session and
/// sequence number. A restore to just before the copy would still have the command's effect.
/// </summary>
internal sealed class ResentCommands
{
    /// <summary>Bounds the memory for an archive of any length. A client resends only until its timeout.</summary>
    const int Remembered = 500_000;

    Dictionary<string, LogIndex> _recent = [], _older = [];

    /// <summary>Takes each entry in the order of the log. Null unless an earlier one is its original.</summary>
    public LogIndex? OriginalOf(RaftStoredEntry entry)
    {
        if (entry.Session is not { } stamp) return null;
        if (_recent.TryGetValue(stamp, out var original) || _older.TryGetValue(stamp, out original)) return original;
        if (IsSkipped(entry)) return null;
        if (_recent.Count == Remembered) (_older, _recent) = (_recent, []);
        _recent[stamp] = KeyedOriginalOf(entry) ?? entry.Id.Index;
        return null;
    }

    /// <summary>The first command with the same idempotency key; null unless the entry is a retry of one.</summary>
    public static LogIndex? KeyedOriginalOf(RaftStoredEntry entry)
    {
        if (!entry.IsTransaction || !entry.Json.Contains("\"repeats\":", StringComparison.Ordinal)) return null;
        using var json = JsonDocument.Parse(entry.Json, TransactionLines.Deep);
        return json.RootElement.TryGetProperty("repeats", out var index) ? new LogIndex(index.GetInt64()) : null;
    }

    /// <summary>Whether the leader ran no handler for a client's command.</summary>
    public static bool IsSkipped(RaftStoredEntry entry) => entry is { IsTransaction: true, Session: not null }
        && entry.Json.StartsWith("{\"skipped\":true", StringComparison.Ordinal);
}

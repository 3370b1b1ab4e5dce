using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using AkkaRaft.Coordination;

namespace AkkaRaft.Tool;

/// <summary>Keys and values as lines of text or JSON. Whatever they contain, each takes one line.</summary>
internal static class KeyText
{
    const string Base64 = "base64:";

    public static string Entry(KeyEntry entry, bool keyOnly, bool asJson)
    {
        if (!asJson) return keyOnly ? Field(entry.Key) : $"{Field(entry.Key)}\t{Field(entry.Value.Span)}";
        var json = Json(entry.Key, keyOnly ? null : entry);
        json["revision"] = entry.Revision;
        json["created_revision"] = entry.CreatedRevision;
        json["version"] = entry.Version;
        json["lease"] = entry.Lease == 0 ? null : entry.Lease;
        return Line(json);
    }

    /// <param name="revision">The revision of the change or listing.</param>
    /// <param name="position">For --resume. In text, it replaces the revision.</param>
    /// <param name="kind">put, delete or present.</param>
    /// <param name="change">The key and what it is now.</param>
    /// <param name="asJson">Whether the line is JSON.</param>
    public static string Event(long revision, string? position, string kind, KeyChange change, bool asJson)
    {
        if (!asJson)
            return FormattableString.Invariant($"{position ?? (object)revision}\t{kind}\t")
                + (change.Entry is { } entry ? Entry(entry, keyOnly: false, asJson) : Field(change.Key));
        var json = Json(change.Key, change.Entry);
        json.Insert(0, "revision", revision);
        json.Insert(1, "event", kind);
        if (position is not null) json["position"] = position;
        return Line(json);
    }

    public static string Line(JsonObject json) => json.ToJsonString(ReplicaCommands.Readable);

    /// <summary>The key, shortened and quoted for a message.</summary>
    public static string Quoted(string key) => JsonSerializer.Serialize(ShortText.Of(key), ReplicaCommands.Readable);

    /// <summary>Writes lines together, so that a reader gets a revision at once.</summary>
    /// <exception cref="IOException">The reader has gone.</exception>
    public static void Write(IEnumerable<string> lines)
    {
        using var output = StandardOutput.Open();
        var text = string.Concat(lines.Select(line => PrintedText.Lines(line) + Environment.NewLine));
        output.Write(Encoding.UTF8.GetBytes(text));
    }

    static JsonObject Json(string key, KeyEntry? entry)
    {
        var json = new JsonObject { ["key"] = key };
        if (entry is null) return json;
        if (Utf8.IsValid(entry.Value.Span)) json["value"] = entry.Text;
        else json["value_base64"] = Convert.ToBase64String(entry.Value.Span);
        return json;
    }

    static string Field(ReadOnlySpan<byte> value) =>
        Utf8.IsValid(value) ? Field(Encoding.UTF8.GetString(value)) : Base64 + Convert.ToBase64String(value);

    // Quotes text with control characters, and text that would look like one of the two escaped forms.
    static string Field(string text) =>
        !PrintedText.IsPlain(text) || text.StartsWith('"') || text.StartsWith(Base64, StringComparison.Ordinal)
            ? JsonSerializer.Serialize(text, ReplicaCommands.Readable)
            : text;
}

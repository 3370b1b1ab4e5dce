using System.Text.Json;
using Proto = AkkaRaft.Serialization.Proto;

namespace AkkaRaft.Tool;

/// <summary>Shows what an edit does to a row: "-" lines for what it loses, and "+" lines for what it gains.</summary>
internal static class RowDifference
{
    static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1000 };

    /// <summary>The lines for two values, of which one is null if there is no row.</summary>
    public static List<string> Of(Proto.ShownValue? before, Proto.ShownValue? after)
    {
        List<string> lines = [];
        if (before is null || after is null || before.Type != after.Type)
        {
            if (before is not null) lines.Add($"- {before.Json}  {before.Type}".TrimEnd());
            if (after is not null) lines.Add($"+ {after.Json}  {after.Type}".TrimEnd());
            return lines;
        }

        using var old = JsonDocument.Parse(before.Json, Deep);
        using var next = JsonDocument.Parse(after.Json, Deep);
        Compare("", old.RootElement, next.RootElement, lines);
        return lines;
    }

    static void Compare(string path, JsonElement? old, JsonElement? next, List<string> lines)
    {
        if (old?.GetRawText() == next?.GetRawText()) return;
        if (old is { ValueKind: JsonValueKind.Object } one && next is { ValueKind: JsonValueKind.Object } other)
        {
            foreach (var name in one.EnumerateObject().Concat(other.EnumerateObject())
                .Select(member => member.Name).Distinct())
                Compare(path.Length == 0 ? name : $"{path}.{name}", Member(one, name), Member(other, name), lines);
        }
        else if (old is { ValueKind: JsonValueKind.Array } items && next is { ValueKind: JsonValueKind.Array } others
            && items.GetArrayLength() == others.GetArrayLength())
        {
            foreach (var (i, (first, second)) in items.EnumerateArray().Zip(others.EnumerateArray()).Index())
                Compare($"{path}[{i}]", first, second, lines);
        }
        else
        {
            var label = path.Length == 0 ? "" : $"{path}: ";
            if (old is { } lost) lines.Add($"- {label}{lost.GetRawText()}");
            if (next is { } gained) lines.Add($"+ {label}{gained.GetRawText()}");
        }
    }

    static JsonElement? Member(JsonElement value, string name) =>
        value.TryGetProperty(name, out var member) ? member : null;
}

using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.StateMachine;

/// <summary>A key as JSON, without its type: one value, an array for several parts, and null for a cell.</summary>
internal static class KeyText
{
    static readonly JsonSerializerOptions Options = new()
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        NumberHandling = System.Text.Json.Serialization.JsonNumberHandling.AllowNamedFloatingPointLiterals,
    };

    public static string Of(ReadOnlySpan<byte> key)
    {
        List<object?> parts = [];
        while (!key.IsEmpty) parts.Add(KeyEncoding.Read(ref key));
        return JsonSerializer.Serialize(parts.Count > 1 ? parts : parts.FirstOrDefault(), Options);
    }
}

using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>
/// Reads the single-property objects that wrap a collection: "=i" names its comparers, and "Stack" its type.
/// </summary>
/// <remarks>A set may have both, the type outside.</remarks>
internal readonly struct Wrapped(int count, ComparerCodes codes)
{
    public const char ComparerPrefix = '=';

    /// <summary>The prefix of a wrapper around a substitute value, such as the result of a converter.</summary>
    public const char StandInPrefix = '~';

    const int MaxWrappers = 2;

    // A full type name means that the elements have another type.
    const char InFullNamesOnly = ',';

    public static Wrapped None => new(0, new ComparerCodes(Comparers.Default));

    public ComparerCodes Codes => codes;

    /// <summary>Whether the reader is at an object that is not the wrapper of comparers or of a substitute.</summary>
    public static bool IsOtherObject(Utf8JsonReader reader)
    {
        if (reader.TokenType != JsonTokenType.StartObject) return false;
        if (!reader.Read() || reader.TokenType != JsonTokenType.PropertyName) return true;
        var name = reader.GetString()!;
        var hasWrappersName = name is [StandInPrefix, ..] || ComparerCodes.Parse(name) is not null;
        return !(hasWrappersName && reader.Read()
            && reader.TokenType is JsonTokenType.StartArray or JsonTokenType.StartObject);
    }

    /// <summary>
    /// Moves into the wrappers. The collection's type is ignored, because all types write their elements alike.
    /// </summary>
    public static Wrapped Open(ref Utf8JsonReader reader, Type wanted)
    {
        var codes = new ComparerCodes(Comparers.Default);
        var count = 0;
        for (; reader.TokenType == JsonTokenType.StartObject; count++)
        {
            var name = Name(ref reader, wanted);
            if (count == MaxWrappers || name.Contains(InFullNamesOnly))
                throw new TypeMismatchException(ref reader, wanted);
            codes = ComparerCodes.Parse(name) ?? codes;
        }

        return new Wrapped(count, codes);
    }

    public void Close(ref Utf8JsonReader reader, Type wanted)
    {
        for (var i = 0; i < count; i++) End(ref reader, wanted);
    }

    /// <summary>Moves to the value if the reader is at an object with this name.</summary>
    public static bool TryOpen(ref Utf8JsonReader reader, string name)
    {
        var inside = reader;
        if (inside.TokenType != JsonTokenType.StartObject || !inside.Read()
            || inside.TokenType != JsonTokenType.PropertyName || !inside.ValueTextEquals(name)) return false;
        reader = inside;
        return reader.Read();
    }

    public static string Name(ref Utf8JsonReader reader, Type wanted)
    {
        if (!reader.Read() || reader.TokenType != JsonTokenType.PropertyName)
            throw new TypeMismatchException(ref reader, wanted);
        var name = reader.GetString()!;
        reader.Read();
        return name;
    }

    public static void End(ref Utf8JsonReader reader, Type wanted)
    {
        if (!reader.Read() || reader.TokenType != JsonTokenType.EndObject)
            throw new TypeMismatchException(ref reader, wanted);
    }
}

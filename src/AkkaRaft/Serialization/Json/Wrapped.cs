using System.Text.Json;

namespace AkkaRaft.Serialization.Json;

/// <summary>A collection in an object with one name: "=i" for its comparers, or "Stack" for its type.</summary>
/// <remarks>A set may have both, the type outside.</remarks>
internal readonly struct Wrapped(int count, ComparerCodes codes)
{
    public const char ComparerMark = '=';

    /// <summary>Begins the name around a value that stands for another, such as what a converter returned.</summary>
    public const char StandInMark = '~';

    const int MostWrappings = 2;

    // A full name means elements of another type.
    const char InFullNamesOnly = ',';

    public ComparerCodes Codes => codes;

    /// <summary>Moves to the collection. Its type is ignored: the elements look the same in all.</summary>
    public static Wrapped Open(ref Utf8JsonReader reader, Type wanted)
    {
        var codes = new ComparerCodes(Comparers.Default);
        var count = 0;
        for (; reader.TokenType == JsonTokenType.StartObject; count++)
        {
            var name = Name(ref reader, wanted);
            if (count == MostWrappings || name.Contains(InFullNamesOnly))
                throw new UnfitValueException(ref reader, wanted);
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
            throw new UnfitValueException(ref reader, wanted);
        var name = reader.GetString()!;
        reader.Read();
        return name;
    }

    public static void End(ref Utf8JsonReader reader, Type wanted)
    {
        if (!reader.Read() || reader.TokenType != JsonTokenType.EndObject)
            throw new UnfitValueException(ref reader, wanted);
    }
}

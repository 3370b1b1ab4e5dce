using System.Runtime.Serialization;
using System.Text.Json;

namespace AkkaRaft.Serialization.Json;

internal sealed class JsonInput
{
    /// <summary>No real limit: the types determine the depth, and skipping does not recurse.</summary>
    public const int DeepestJson = 1_000_000;

    [ThreadStatic]
    static JsonInput? _spare;

    int _depth;

    /// <summary>Another version of the types wrote the bytes; the object may say less or more.</summary>
    public bool IsOfOtherVersion { get; set; }

    /// <summary>Members with a value that the types here neither have nor removed.</summary>
    public List<UnknownMember>? Unknown { get; set; }

    public PayloadTypes Types { get; private set; } = null!;

    /// <summary>Only in <see cref="ExtendedJson"/>: all replicas must read a payload alike, in any release.</summary>
    public bool RunsCallbacks { get; private set; }

    /// <summary>A snapshot decides no command's outcome, so it may be read where older releases fail.</summary>
    public bool IsState { get; private set; }

    /// <summary>Null if the payload has no shared objects.</summary>
    public IdentityReader? Identities { get; private set; }

    public static DecodedPayload Read(JsonForm form, Type type, ReadOnlyMemory<byte> bytes, PayloadTypes types,
        bool isExtended, bool isState)
    {
        if (bytes.IsEmpty) throw new SerializationException("there are no bytes");
        if (isExtended) bytes = PackedJson.Unpack(bytes);
        var identities = isExtended ? IdentityReader.Of(bytes) : null;
        bytes = identities?.Root ?? bytes;
        var reader = ReaderOf(bytes.Span);
        var input = _spare ?? new JsonInput();
        _spare = null;
        (input.Types, input.IsOfOtherVersion, input.Unknown, input.Identities) = (types, false, null, identities);
        (input.RunsCallbacks, input.IsState) = (isExtended, isState);
        var read = input.ReadExact(ref reader, form, type);
        identities?.Finish();
        (input.Types, input.Identities) = (null!, null);
        _spare = input;
        if (reader.BytesConsumed != bytes.Length) throw new SerializationException("there are bytes after the object");
        return new DecodedPayload(
            read ?? throw new SerializationException("there is no object in the bytes"), input.IsOfOtherVersion,
            input.Unknown);
    }

    /// <summary>At the first token.</summary>
    public static Utf8JsonReader ReaderOf(ReadOnlySpan<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { MaxDepth = DeepestJson });
        reader.Read();
        return reader;
    }

    public bool IsAtReference(ref Utf8JsonReader reader) =>
        Identities is not null && IdentityReader.IsReference(reader);

    /// <summary>Reads an object of exactly this type, or a reference to one.</summary>
    public object? ReadExact(ref Utf8JsonReader reader, JsonForm form, Type type) =>
        IsAtReference(ref reader) ? Identities!.Read(ref reader, this, form, type) : form.ReadObject(ref reader, this);

    public static SerializationException TooDeep() => new(
        $"it is nested more than {NestedObjectSerializer.MaxDepth} objects deep, or contains itself. Put the parts "
        + "into a collection");

    public void Enter()
    {
        if (++_depth > NestedObjectSerializer.MaxDepth) throw TooDeep();
    }

    public void Leave() => _depth--;
}

/// <summary>A value does not fit the wanted type without loss.</summary>
internal sealed class UnfitValueException : SerializationException
{
    readonly string _reason;

    public UnfitValueException(ref Utf8JsonReader reader, Type wanted) => _reason =
        $"has {Name(reader.TokenType)} at byte {reader.TokenStartIndex} where a \"{wanted}\" is wanted, and none "
        + "can be made of it without loss";

    /// <summary>The innermost member that has the value.</summary>
    public string? Member { get; set; }

    public override string Message => Member is null ? $"the data {_reason}"
        : $"the data of \"{Member}\" {_reason}. If its type was changed, give it the old one back, and put what is "
        + "new into a member of another name";

    static string Name(JsonTokenType token) => token switch
    {
        JsonTokenType.StartObject => "an object",
        JsonTokenType.StartArray => "a list or an object",
        JsonTokenType.EndArray or JsonTokenType.EndObject => "nothing more",
        JsonTokenType.String => "a text",
        JsonTokenType.Number => "a number",
        JsonTokenType.True or JsonTokenType.False => "true or false",
        JsonTokenType.Null => "null",
        _ => token.ToString(),
    };
}

using System.Runtime.Serialization;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The state of reading one JSON payload.</summary>
internal sealed class JsonInput
{
    /// <summary>Effectively unlimited: the types bound the depth, and skipping does not recurse.</summary>
    public const int MaxJsonDepth = 1_000_000;

    [ThreadStatic]
    static JsonInput? _spare;

    int _depth;

    /// <summary>Another version of the types wrote the bytes, so the object may have fewer or more members.</summary>
    public bool IsOfOtherVersion { get; set; }

    /// <summary>
    /// Stored members with a value that this version of the types neither has nor declares as removed.
    /// </summary>
    public List<UnknownMember>? Unknown { get; set; }

    /// <inheritdoc cref="DecodedPayload.Defaulted" />
    public List<UnknownMember>? Defaulted { get; set; }

    /// <inheritdoc cref="DecodedPayload.Lacking" />
    public List<LackingMember>? Lacking { get; set; }

    /// <summary>
    /// A value may have been written for another type of member, and would then get other bytes. For example, a set
    /// sorts what was stored as a list. The names of the members do not show such a change.
    /// </summary>
    public bool MayBeConverted { get; set; }

    /// <summary>Collects all objects, if the caller wants to keep their unknown members.</summary>
    public List<DecodedObject>? Objects { get; private set; }

    /// <summary>The JSON that is being read.</summary>
    public ReadOnlyMemory<byte> Bytes { get; private set; }

    public PayloadTypes Types { get; private set; } = null!;

    /// <summary>
    /// Whether serialization callbacks run. Only for <see cref="ExtendedJson"/>: replicas of every release must read a
    /// payload identically, and older ones run no callbacks.
    /// </summary>
    public bool RunsCallbacks { get; private set; }

    /// <summary>
    /// Whether this is a snapshot. It decides no command's outcome, so it may be read more leniently than older
    /// releases do.
    /// </summary>
    public bool IsState { get; private set; }

    /// <summary>Whether objects are {"A":1}, as <see cref="PayloadText"/> shows them, and not [["A"],1].</summary>
    public bool IsShownForm => Edited is not null;

    /// <summary>The unknown members of the row that an operator edits; null for any other JSON.</summary>
    public EditedMembers? Edited { get; private init; }

    /// <summary>Resolves references to shared objects; null if the payload has none.</summary>
    public IdentityReader? Identities { get; private set; }

    public static DecodedPayload Read(JsonForm form, Type type, ReadOnlyMemory<byte> bytes, PayloadTypes types,
        bool isExtended, bool isState, List<DecodedObject>? objects)
    {
        if (bytes.IsEmpty) throw new SerializationException("there are no bytes");
        if (isExtended) bytes = PackedJson.Unpack(bytes);
        var identities = isExtended ? IdentityReader.Of(bytes) : null;
        bytes = identities?.Root ?? bytes;
        var reader = ReaderOf(bytes.Span);
        var input = _spare ?? new JsonInput();
        _spare = null;
        (input.Types, input.IsOfOtherVersion, input.Unknown, input.Identities) = (types, false, null, identities);
        (input.RunsCallbacks, input.IsState, input.Defaulted, input.Lacking) = (isExtended, isState, null, null);
        (input.MayBeConverted, input.Objects, input.Bytes) = (false, objects, bytes);
        var read = input.ReadExact(ref reader, form, type);
        identities?.Finish();
        (input.Types, input.Identities, input.Objects, input.Bytes) = (null!, null, null, default);
        _spare = input;
        if (reader.BytesConsumed != bytes.Length) throw new SerializationException("there are bytes after the object");
        return new DecodedPayload(
            read ?? throw new SerializationException("there is no object in the bytes"), input.IsOfOtherVersion,
            input.Unknown)
        {
            Defaulted = input.Defaulted,
            Lacking = input.Lacking,
            // Converters and callbacks are the application's code, which may do anything.
            IsVerbatim = !isExtended && !input.MayBeConverted,
        };
    }

    /// <inheritdoc cref="IPayloadCodec.ReadShown" />
    public static object? ReadShown(ReadOnlySpan<byte> json, Type type, PayloadTypes types, EditedMembers edited)
    {
        var reader = new Utf8JsonReader(json, new JsonReaderOptions
            { MaxDepth = MaxJsonDepth, CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
        reader.Read();
        var input = new JsonInput { Types = types, RunsCallbacks = true, Edited = edited };
        var value = reader.TokenType == JsonTokenType.Null ? null
            : JsonForms.Of(types.Contracts).Exact(type).ReadObject(ref reader, input);
        return reader.Read() ? throw new SerializationException("there is text after the value") : value;
    }

    /// <summary>Creates a reader that is positioned at the first token.</summary>
    public static Utf8JsonReader ReaderOf(ReadOnlySpan<byte> bytes)
    {
        var reader = new Utf8JsonReader(bytes, new JsonReaderOptions { MaxDepth = MaxJsonDepth });
        reader.Read();
        return reader;
    }

    public bool IsAtReference(ref Utf8JsonReader reader) =>
        Identities is not null && IdentityReader.IsReference(reader);

    /// <summary>Reads an object of exactly this type, or a reference to one.</summary>
    public object? ReadExact(ref Utf8JsonReader reader, JsonForm form, Type type) =>
        IsAtReference(ref reader) ? Identities!.Read(ref reader, this, form, type) : form.ReadObject(ref reader, this);

    public void Enter()
    {
        if (++_depth > PayloadDepth.Max) throw PayloadDepth.Exceeded();
    }

    public void Leave() => _depth--;
}

/// <summary>A stored value cannot be converted to the expected type without loss.</summary>
internal sealed class TypeMismatchException : SerializationException
{
    readonly string _reason;

    public TypeMismatchException(ref Utf8JsonReader reader, Type wanted) => _reason =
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

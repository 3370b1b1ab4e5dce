using System.Collections.Concurrent;
using System.Runtime.Serialization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization.Json;

/// <summary>A member or element that is declared as a class or interface.</summary>
/// <remarks>Unusual types get their name: {"Shop.Circle, Shop":[...]} or {"Stack":[...]}.</remarks>
internal sealed class PlaceForm<T> : JsonForm<T?> where T : class
{
    readonly JsonForms _forms;
    readonly Type? _usual;
    readonly bool _isCollection = PlainTypes.IsPlain(typeof(T));
    readonly ConcurrentDictionary<Type, (JsonEncodedText Name, JsonForm Form)> _others = new();

    // Lazy: a type may have members of its own type.
    JsonForm? _usualForm;

    public PlaceForm(JsonForms forms)
    {
        _forms = forms;
        _usual = forms.Contracts.Converters.Find(typeof(T)) is null ? CollectionNames.UsualFor(typeof(T)) : typeof(T);
    }

    JsonForm UsualForm => _usualForm ??= _forms.Exact(_usual!);

    public override void Write(JsonOutput output, T? value)
    {
        if (value is null) output.Writer.WriteNullValue();
        else if (value.GetType() == _usual) output.WriteExact(UsualForm, value);
        else WriteWithName(output, value);
    }

    public override T? Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (reader.TokenType == JsonTokenType.Null) return null;
        if (reader.TokenType == JsonTokenType.StartObject)
        {
            var inside = reader;
            if (TypeNamed(ref inside, input) is { } type)
            {
                reader = inside;
                var value = input.ReadExact(ref reader, _forms.Exact(type), type);
                Wrapped.End(ref reader, typeof(T));
                return (T?)value;
            }
        }

        if (_usual is null) throw new UnfitValueException(ref reader, typeof(T));
        return (T?)input.ReadExact(ref reader, UsualForm, _usual);
    }

    void WriteWithName(JsonOutput output, T value)
    {
        var (written, type) = StandInFor(output, value);
        var (name, form) = _others.GetOrAdd(type, Other);

        // Which collection holds the elements depends on how the value was made or restored.
        if (type == _usual || (output.IsCanonical && _isCollection))
        {
            output.WriteExact(form, written);
            return;
        }

        if (output.IsCanonical)
        {
            output.WriteNamed(TypeNames.Of(type), form, written);
            return;
        }

        // The name of a List<Dog> in an IEnumerable<Animal> needs Dog everywhere, even if the list is empty.
        if (_isCollection && output.Readers is { } all && CollectionNames.Of(type, typeof(T)) is null)
            all.ManifestOf(type, output.Types.Contracts);
        if (!_isCollection && output.Readers is { } readers)
            name = JsonEncodedText.Encode(readers.NameOf(type, output.Types.Contracts),
                JavaScriptEncoder.UnsafeRelaxedJsonEscaping);
        output.Writer.WriteStartObject();
        output.Writer.WritePropertyName(name);
        output.WriteExact(form, written);
        output.Writer.WriteEndObject();
    }

    static StandIn StandInFor(JsonOutput output, T value)
    {
        var (type, types) = (value.GetType(), output.Types);
        if (types.Compatible.Admits(type)) return new StandIn(value, type);
        if (StandIn.OfCollectionExpression(value, typeof(T)) is { } list) return list;
        var standIn = StandIn.Of(value, typeof(T), types) ?? throw types.Refusal(type);
        if (output.IsLossless) StandIn.RequireLossless(value, standIn.Type);
        output.Extend(type);
        return standIn;
    }

    (JsonEncodedText, JsonForm) Other(Type type)
    {
        var name = CollectionNames.Of(type, typeof(T)) ?? _forms.Contracts.NameOf(type);
        return (JsonEncodedText.Encode(name, JavaScriptEncoder.UnsafeRelaxedJsonEscaping), _forms.Exact(type));
    }

    // Null: the name is none of a type, or is that of a collection that the place held in another version.
    Type? TypeNamed(ref Utf8JsonReader reader, JsonInput input)
    {
        var name = Wrapped.Name(ref reader, typeof(T));
        if (name is [Wrapped.ComparerMark or Wrapped.StandInMark, ..] or IdentityReader.Reference) return null;
        var type = CollectionNames.Find(name, typeof(T)) ?? input.Types.Data.Find(name)
            ?? throw input.Types.Data.Unknown(name);
        if (type.IsAssignableTo(typeof(T))) return type;
        if (_isCollection && _usual is not null) return null;
        throw new SerializationException($"the data has a \"{type}\" where a \"{typeof(T)}\" is wanted");
    }
}

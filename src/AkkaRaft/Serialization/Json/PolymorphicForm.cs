using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.Serialization;
using System.Text.Encodings.Web;
using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of a member or element whose declared type is a class or an interface.</summary>
/// <remarks>A value of other than the default run-time type is wrapped with its type name: {"Shop.Circle, Shop":[...]}
/// or {"Stack":[...]}.</remarks>
internal sealed class PolymorphicForm<T>(JsonForms forms) : JsonForm<T?> where T : class
{
    readonly Type? _default =
        forms.Contracts.Converters.Find(typeof(T)) is null ? CollectionNames.DefaultFor(typeof(T)) : typeof(T);

    readonly bool _isCollection = PlainTypes.IsPlain(typeof(T));
    readonly bool _isView = RepeatedObjects.IsView(typeof(T));
    readonly ConcurrentDictionary<Type, (JsonEncodedText Name, JsonForm Form)> _others = new();

    // Lazy, because a type may have members of its own type.
    JsonForm? _defaultForm;

    JsonForm DefaultForm => _defaultForm ??= forms.Exact(_default!);

    public override void Write(JsonOutput output, T? value)
    {
        if (value is null) output.Writer.WriteNullValue();
        else if (output.Seen?.WouldSplit(value, _isView) == true) throw new RepeatedObjectException(value);
        else if (value.GetType() == _default) output.WriteExact(DefaultForm, value);
        else WriteWithName(output, value);
    }

    public override T? Read(ref Utf8JsonReader reader, JsonInput input)
    {
        if (reader.TokenType == JsonTokenType.Null) return null;
        var isShownObject = input.IsShownForm && reader.TokenType == JsonTokenType.StartObject;
        if (isShownObject && !_isCollection && ShownTypes.NameIn(reader) is { } subclass)
            return (T?)forms.Exact(SubclassNamed(subclass, input)).ReadObject(ref reader, input);
        if (reader.TokenType == JsonTokenType.StartObject
            && !(isShownObject && (HasMembers(reader) || HasEntries(reader, input))))
        {
            var inside = reader;
            if (TypeNamed(ref inside, input) is { } type)
            {
                reader = inside;
                var value = input.ReadExact(ref reader, forms.Exact(type), type);
                Wrapped.End(ref reader, typeof(T));
                return (T?)value;
            }
        }

        if (_default is null) throw new TypeMismatchException(ref reader, typeof(T));
        return (T?)input.ReadExact(ref reader, DefaultForm, _default);
    }

    public override bool TryWrite(ref DirectWriter writer, T? value) => value is null ? writer.PutAll("null"u8)
        : writer.Seen?.WouldSplit(value, _isView) != true && (value.GetType() == _default
            ? DefaultForm.TryWriteObject(ref writer, value)
            : TryWriteWithName(ref writer, value));

    public override bool TryRead(ref DirectReader reader, out T? value)
    {
        value = null;
        if (reader.TakeAll("null"u8)) return true;
        if (reader.Take('{')) value = TryReadWithName(ref reader);
        else if (_default is not null) value = Unsafe.As<T>(DefaultForm.TryReadObject(ref reader));
        return value is not null;
    }

    bool TryWriteWithName(ref DirectWriter writer, T value)
    {
        var standIn = writer.Types.Compatible.Admits(value.GetType())
            ? new StandIn(value, value.GetType())
            : StandIn.OfCollectionExpression(value, typeof(T));
        if (standIn is not var (written, type) || type == _default) return false;
        var (name, form) = _others.GetOrAdd(type, Other);
        return writer.Put('{') && writer.PutQuoted(name.EncodedUtf8Bytes) && writer.Put(':')
            && form.TryWriteObject(ref writer, written) && writer.Put('}');
    }

    T? TryReadWithName(ref DirectReader reader)
    {
        if (!DirectTexts.TryRead(ref reader, out var name) || !reader.Take(':')
            || (CollectionNames.Find(name, typeof(T)) ?? reader.Types.Data.Find(name)) is not { } type
            || type == _default || type.IsAbstract || !type.IsAssignableTo(typeof(T))) return null;
        var (written, form) = _others.GetOrAdd(type, Other);
        return written.Value == name && form.TryReadObject(ref reader) is T value && reader.Take('}') ? value : null;
    }

    void WriteWithName(JsonOutput output, T value)
    {
        var (written, type) = StandInFor(output, value);
        var (name, form) = _others.GetOrAdd(type, Other);

        // Canonical bytes, which are hashed to compare replicas, omit the collection type: it depends on how the value
        // was created or restored.
        if (type == _default || (output.IsCanonical && _isCollection))
        {
            output.WriteExact(form, written);
            return;
        }

        if (output.IsCanonical)
        {
            output.WriteNamed(TypeNames.Of(type), form, written);
            return;
        }

        // Naming a List<Dog> in an IEnumerable<Animal> requires all readers to know Dog, even if the list is empty.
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
        var name = CollectionNames.Of(type, typeof(T)) ?? forms.Contracts.NameOf(type);
        return (JsonEncodedText.Encode(name, JavaScriptEncoder.UnsafeRelaxedJsonEscaping), forms.Exact(type));
    }

    // Tells an object of the declared class from a wrapper. A class's name has a comma, which no member's name has.
    bool HasMembers(Utf8JsonReader reader) => !_isCollection && _default is not null && _default != typeof(object)
        && reader.Read() && (reader.TokenType == JsonTokenType.EndObject || !reader.GetString()!.Contains(','));

    // Likewise for a dictionary, which sql prints as an object.
    bool HasEntries(Utf8JsonReader reader, JsonInput input) =>
        _isCollection && typeof(T).GenericTypeArguments.Length == 2 && reader.Read()
        && (reader.TokenType == JsonTokenType.EndObject || (reader.GetString() is { } name
            && CollectionNames.Find(name, typeof(T)) is null
            && input.Types.Data.Find(name)?.IsAssignableTo(typeof(T)) != true));

    static Type SubclassNamed(string name, JsonInput input) =>
        ShownTypes.Named(name, input.Types.Data.Types.Where(typeof(T).IsAssignableFrom)) is [var only] ? only
            : throw new SerializationException($"\"{name}\" is not the name of exactly one subclass of {typeof(T)}");

    // Returns null if the name is not a type name, or names a collection that the member held in another version.
    Type? TypeNamed(ref Utf8JsonReader reader, JsonInput input)
    {
        var name = Wrapped.Name(ref reader, typeof(T));
        if (name is [Wrapped.ComparerPrefix or Wrapped.StandInPrefix, ..] or IdentityReader.Reference) return null;
        var type = CollectionNames.Find(name, typeof(T)) ?? input.Types.Data.Find(name)
            ?? throw input.Types.Data.Unknown(name);
        if (type.IsAssignableTo(typeof(T)))
        {
            input.MayBeConverted |= type == _default || _others.GetOrAdd(type, Other).Name.Value != name;
            return type;
        }

        if (_isCollection && _default is not null) return null;
        throw new SerializationException($"the data has a \"{type}\" where a \"{typeof(T)}\" is wanted");
    }
}

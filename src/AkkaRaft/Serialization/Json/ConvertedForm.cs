using System.Text.Json;

namespace AkkaRaft.Serialization;

/// <summary>The JSON of a type with a converter: {"~":STORED}.</summary>
/// <remarks>If the type's fields are plain data, they are read from older data, and written for readers that lack the
/// converter.</remarks>
internal sealed class ConvertedForm<T, TStored>(Converter converter, JsonForms forms) : JsonForm<T>
{
    const string Name = "~";

    readonly IPayloadConverter<T, TStored> _converter =
        (IPayloadConverter<T, TStored>)Activator.CreateInstance(converter.Class)!;

    // Lazy, because the stored type may contain the converted one.
    JsonForm<TStored>? _stored;
    ObjectForm<T>? _fields;
    Verdict? _lastAgreed;

    JsonForm<TStored> Stored => _stored ??= forms.Declared<TStored>();

    ObjectForm<T> Fields => _fields ??= new ObjectForm<T>(forms.Contracts.Of(typeof(T)), forms);

    // A handler could change a mutable one for the whole process.
    List<T> StaticInstances => field ??= typeof(T).IsValueType || FieldUse.CanChange(typeof(T)) ? []
        : [.. typeof(T).StaticInstances().Select(instance => instance.GetValue(null))
            .Where(instance => instance?.GetType() == typeof(T))
            .Distinct(ReferenceEqualityComparer.Instance).Cast<T>()];

    public override void Write(JsonOutput output, T value)
    {
        var isKnown = output.Readers is not { } readers || PlainTypes.IsPlain(typeof(T))
            || readers.ShapeOf(typeof(T), forms.Contracts).Knows(Converter.Shape);
        if (!output.IsCanonical && HasFields(output.Types) && value!.GetType() == typeof(T)
            && (_converter is InlineArrays.IElements array ? array.HasOnlyFirst(value)
                : !output.CanExtend || !isKnown || IsLackedBySome(output.Rules.Agreed)))
        {
            Fields.Write(output, value);
            return;
        }

        output.Extend(typeof(T));
        if (!isKnown) throw JsonReaders.Unreadable($"\"{typeof(T)}\" does not have a converter everywhere");
        output.Enter();
        if (output.Seen is { } seen) seen.IsNextBehindView = RepeatedObjects.IsView(typeof(T));
        if (output.IsCanonical) Stored.Write(output, _converter.ToStored(value));
        else output.WriteNamed(Name, Stored, _converter.ToStored(value));
        output.Leave();
    }

    public override T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        var isConverted = Wrapped.TryOpen(ref reader, Name);
        // sql prints the converted value without its wrapper, and a Uri as its text.
        var isBare = !isConverted && input.IsShownForm && reader.TokenType != JsonTokenType.StartObject;
        if (isBare && typeof(T) == typeof(Uri) && reader.TokenType == JsonTokenType.String)
            return (T)(object)new Uri(reader.GetString()!, UriKind.RelativeOrAbsolute);
        if (!isConverted && !isBare && HasFields(input.Types))
            return Original(Fields.Read(ref reader, input), input.Types);

        // If the wrapper is missing, the member used to have another type, such as byte[] before ReadOnlyMemory<byte>.
        input.IsOfOtherVersion |= !isConverted;
        input.Enter();
        var value = _converter.FromStored(Stored.Read(ref reader, input));
        input.Leave();
        if (isConverted) Wrapped.End(ref reader, typeof(T));
        return value;
    }

    bool HasFields(PayloadTypes types) =>
        converter.MayUseFields && !typeof(T).IsAbstract && types.Compatible.Types.Contains(typeof(T));

    // Whether the group knows the type, but only without its converter. Without fields, the type would store nothing.
    bool IsLackedBySome(Capabilities? agreed)
    {
        if (agreed is null) return false;
        if (_lastAgreed is { } last && ReferenceEquals(last.Agreed, agreed)) return last.IsLacked;
        var names = forms.Contracts.Changes.FormerNames(typeof(T)).Prepend(TypeNames.Of(typeof(T)))
            .Where(agreed.Members.ContainsKey).ToList();
        var isLacked = names.Count > 0 && !names.Exists(name => agreed.MembersOf(name).Contains(Converter.Shape))
            && forms.Contracts.Of(typeof(T)).Members.Count > 0;
        _lastAgreed = new Verdict(agreed, isLacked);
        return isLacked;
    }

    // The converter of an enumeration class returns static instances, and may recognize only those. So data that
    // predates it is read as the instance that has the same fields.
    T Original(T copy, PayloadTypes types)
    {
        if (LegacyReading.KeepsCopies || StaticInstances.Count == 0) return copy;
        var fields = FieldsOf(copy, types);
        return StaticInstances.FindAll(instance => FieldsOf(instance, types).AsSpan().SequenceEqual(fields))
            is [var only] ? only : copy;
    }

    byte[] FieldsOf(T value, PayloadTypes types) => JsonOutput.Write(
        new JsonWriting(types, PayloadFormat.Current) { IsCanonical = true }, value, Fields.Write).Bytes;

    sealed record Verdict(Capabilities Agreed, bool IsLacked);
}

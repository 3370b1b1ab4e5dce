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

    JsonForm<TStored> Stored => _stored ??= forms.Declared<TStored>();

    ObjectForm<T> Fields => _fields ??= new ObjectForm<T>(forms.Contracts.Of(typeof(T)), forms);

    public override void Write(JsonOutput output, T value)
    {
        var isKnown = output.Readers is not { } readers || PlainTypes.IsPlain(typeof(T))
            || readers.ShapeOf(typeof(T), forms.Contracts).Knows(Converter.Shape);
        if (!output.IsCanonical && HasFields(output.Types) && value!.GetType() == typeof(T)
            && (_converter is InlineArrays.IElements array ? array.HasOnlyFirst(value) : !output.CanExtend || !isKnown))
        {
            Fields.Write(output, value);
            return;
        }

        output.Extend(typeof(T));
        if (!isKnown) throw JsonReaders.Unreadable($"\"{typeof(T)}\" does not have a converter everywhere");
        output.Enter();
        if (output.IsCanonical) Stored.Write(output, _converter.ToStored(value));
        else output.WriteNamed(Name, Stored, _converter.ToStored(value));
        output.Leave();
    }

    public override T Read(ref Utf8JsonReader reader, JsonInput input)
    {
        var isConverted = Wrapped.TryOpen(ref reader, Name);
        if (!isConverted && HasFields(input.Types)) return Fields.Read(ref reader, input);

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
}

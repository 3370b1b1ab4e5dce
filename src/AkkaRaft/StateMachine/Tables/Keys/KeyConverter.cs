using AkkaRaft.Serialization;

namespace AkkaRaft.StateMachine;

/// <summary>Calls an <see cref="IPayloadConverter{T, TStored}"/> for the boxed parts of a key.</summary>
internal abstract class KeyConverter
{
    public static KeyConverter Of(Converter converter) => (KeyConverter)Activator.CreateInstance(
        typeof(Typed<,>).MakeGenericType(converter.Type, converter.Stored), Activator.CreateInstance(converter.Class))!;

    public abstract object? ToStored(object value);

    public abstract object? FromStored(object stored);

    sealed class Typed<T, TStored>(IPayloadConverter<T, TStored> converter) : KeyConverter
    {
        public override object? ToStored(object value) => converter.ToStored((T)value);

        public override object? FromStored(object stored) => converter.FromStored((TStored)stored);
    }
}

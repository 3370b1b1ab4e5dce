using System.Collections.Concurrent;
using Google.Protobuf;

namespace AkkaRaft.Serialization;

/// <summary>The application's converters, and the built-in ones.</summary>
internal sealed class PayloadConverters(ImmutableDictionary<Type, Converter> registered)
{
    public static readonly PayloadConverters BuiltIn = new([]);

    readonly ConcurrentDictionary<Type, Converter?> _found = new();

    public Converter? Find(Type type) => _found.GetOrAdd(type, static (type, self) => self.Search(type), this);

    /// <summary>Whether the type has a converter of the application.</summary>
    public bool IsRegistered(Type type) => registered.ContainsKey(type)
        || (type.IsGenericType && registered.ContainsKey(type.GetGenericTypeDefinition()));

    /// <exception cref="ArgumentException">The converter cannot be used.</exception>
    public PayloadConverters With(Converter converter) => WhyNot(converter) is { } reason
        ? throw new ArgumentException($"{converter.Class} cannot be a converter: {reason}. Nothing was registered.")
        : new PayloadConverters(registered.SetItem(converter.Key, converter));

    string? WhyNot(Converter converter)
    {
        var (type, converted) = (converter.Class, converter.Type);
        if (type.IsAbstract || type.GetConstructor([]) is null)
            return "it needs a public constructor without parameters";
        if (type.ContainsGenericParameters
            && !converted.GetGenericArguments().SequenceEqual(type.GetGenericArguments()))
            return $"its type parameters must be those of {converted}, in the same order";
        if (PlainTypes.IsPlain(converted) || converted.IsEnum || converted == typeof(object))
            return $"the stored form of {converted} is fixed. Wrap it in a type of your own";
        return registered.TryGetValue(converter.Key, out var other) && other != converter
            ? $"{other.Class} converts {converted} already" : null;
    }

    Converter? Search(Type type)
    {
        if (type.ContainsGenericParameters) return null;
        if (registered.TryGetValue(type, out var own)
            || (type.IsGenericType && registered.TryGetValue(type.GetGenericTypeDefinition(), out own)))
            return own.ClosedFor(type) with { MayUseFields = true };
        if (type == typeof(ByteString)) return Converter.In(typeof(ByteStringConverter)).Single();
        if (type.IsAssignableTo(typeof(IMessage)) && !type.IsAbstract && type.GetConstructor([]) is not null)
            return Converter.Of(typeof(MessageConverter<>), type);
        return StandardConverters.Find(type) ?? FSharpConverters.Find(type) ?? InlineArrays.Find(type);
    }

    sealed class MessageConverter<T> : IPayloadConverter<T, byte[]> where T : IMessage, new()
    {
        public byte[] ToStored(T value) => value.ToByteArray();

        public T FromStored(byte[] stored)
        {
            var message = new T();
            message.MergeFrom(stored);
            return message;
        }
    }

    sealed class ByteStringConverter : IPayloadConverter<ByteString, byte[]>
    {
        public byte[] ToStored(ByteString value) => value.ToByteArray();

        public ByteString FromStored(byte[] stored) => ByteString.CopyFrom(stored);
    }
}

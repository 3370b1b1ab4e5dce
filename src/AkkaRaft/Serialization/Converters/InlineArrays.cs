using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Serialization;

namespace AkkaRaft.Serialization;

/// <summary>
/// Converts inline arrays and fixed buffers: structs whose single field holds only their first element.
/// </summary>
internal static class InlineArrays
{
    /// <summary>The converter of one such type.</summary>
    public interface IElements
    {
        /// <summary>Whether all other elements are zero, so that storing the field loses nothing.</summary>
        bool HasOnlyFirst(object array);
    }

    public static Converter? Find(Type type) =>
        (type.IsDefined(typeof(InlineArrayAttribute), inherit: false)
            || type.IsDefined(typeof(UnsafeValueTypeAttribute), inherit: false))
        && !type.IsByRefLike && ContractMember.FieldsOf(type).ToList() is [var first]
            ? Converter.Of(typeof(Elements<,>), type, first.FieldType) with { MayUseFields = true }
            : null;

    /// <summary>The converter of an inline array or fixed buffer; null for other types.</summary>
    public static IElements? ElementsOf(Type type) =>
        Find(type) is { } converter ? (IElements?)Activator.CreateInstance(converter.Class) : null;

    sealed class Elements<TArray, T> : IPayloadConverter<TArray, T[]>, IElements where TArray : struct
    {
        public T[] ToStored(TArray value) => SpanOf<T>(ref value).ToArray();

        public TArray FromStored(T[] stored)
        {
            var value = default(TArray);
            return stored.AsSpan().TryCopyTo(SpanOf<T>(ref value)) ? value : throw new SerializationException(
                $"the data has {stored.Length} elements, more than a \"{typeof(TArray)}\" holds now");
        }

        public bool HasOnlyFirst(object array) =>
            !SpanOf<byte>(ref Unsafe.Unbox<TArray>(array))[Unsafe.SizeOf<T>()..].ContainsAnyExcept((byte)0);

        static Span<TAs> SpanOf<TAs>(ref TArray value) => MemoryMarshal.CreateSpan(
            ref Unsafe.As<TArray, TAs>(ref value), Unsafe.SizeOf<TArray>() / Unsafe.SizeOf<TAs>());
    }
}

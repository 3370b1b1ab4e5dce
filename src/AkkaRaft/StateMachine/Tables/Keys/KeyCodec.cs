using System.Buffers;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace AkkaRaft.StateMachine;

/// <summary>Writes and reads the keys of one <see cref="KeyType"/> without reflection.</summary>
internal abstract class KeyCodec
{
    public abstract void WriteObject(ArrayBufferWriter<byte> bytes, object key);

    public abstract object? ReadObject(ref ReadOnlySpan<byte> key);
}

/// <summary>
/// The typed codec, which avoids boxing. By itself it leaves all work to the key type's general methods, and so do its
/// subclasses with anything unusual.
/// </summary>
internal class KeyCodec<T>(KeyType type) : KeyCodec
{
    public virtual void Write(ArrayBufferWriter<byte> bytes, T key) => type.Write(bytes, key);

    public virtual T Read(ref ReadOnlySpan<byte> key) => type.Read(ref key) is { } value ? (T)value : default!;

    public sealed override void WriteObject(ArrayBufferWriter<byte> bytes, object key)
    {
        if (key is T typed) Write(bytes, typed);
        else type.Write(bytes, key);
    }

    public sealed override object? ReadObject(ref ReadOnlySpan<byte> key) => Read(ref key);
}

/// <summary>The codec of an integer, or of an enum with its underlying type.</summary>
internal sealed class IntegerKeyCodec<T, TNumber>(KeyType type) : KeyCodec<T>(type)
    where T : struct where TNumber : struct, IBinaryInteger<TNumber>
{
    public override void Write(ArrayBufferWriter<byte> bytes, T key)
    {
        var number = Unsafe.BitCast<T, TNumber>(key);
        var (bits, isNegative) = (ulong.CreateTruncating(number), TNumber.IsNegative(number));
        KeyEncoding.WriteInteger(bytes, isNegative ? unchecked(0 - bits) : bits, isNegative);
    }

    public override T Read(ref ReadOnlySpan<byte> key)
    {
        var rest = key;
        if (KeyEncoding.ReadInt64(ref rest) is not { } stored
            || long.CreateTruncating(TNumber.CreateSaturating(stored)) != stored) return base.Read(ref key);
        key = rest;
        return Unsafe.BitCast<TNumber, T>(TNumber.CreateTruncating(stored));
    }
}

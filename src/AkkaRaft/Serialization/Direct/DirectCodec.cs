using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>
/// The direct path for values of exactly one type: compiled code that writes and reads the same JSON as the general
/// path, without Utf8JsonWriter and Utf8JsonReader. Thread-safe.
/// </summary>
/// <remarks>
/// It handles only what this version of the types writes without <see cref="ExtendedJson"/>, and declines all else. The
/// caller then takes the general path, which alone converts values and reports errors. The direct path runs no
/// converters, callbacks or iterators of the application, so a declined attempt has no effect.
/// </remarks>
internal sealed class DirectCodec
{
    /// <summary>A larger value is declined.</summary>
    public const int MaxWrittenBytes = 64 * 1024;

    [ThreadStatic]
    static byte[]? _buffer;

    readonly Type _type;
    readonly PayloadTypes _types;
    readonly PayloadTypeSet _registered;
    readonly bool _isPossible;
    bool? _mayRepeat;
    Attempts _writes;
    Attempts _reads;

    public DirectCodec(Type type, PayloadTypes types)
    {
        (_type, _types, _registered) = (type, types, types.Data);
        Manifest = types.Contracts.NameOf(type);
        Overhead = Encoding.UTF8.GetByteCount(Manifest) + Payload.Overhead;
        _isPossible = RuntimeFeature.IsDynamicCodeCompiled && !type.IsAbstract && types.Compatible.Admits(type)
            && _registered.Find(Manifest) == type;
    }

    public string Manifest { get; }

    /// <summary>What <see cref="Payload.Size"/> adds to the bytes of a value.</summary>
    public int Overhead { get; }

    /// <summary>False after a further registration, which may change how the type is stored.</summary>
    public bool IsCurrent => ReferenceEquals(_registered, _types.Data);

    bool MayRepeat => _mayRepeat ??= _types.Repeats.ArePossibleIn(_type);

    // Lazy, so that the general path reports a failure to create it.
    JsonForm Form => field ??= JsonForms.Of(_types.Contracts).Exact(_type);

    /// <param name="value">Of exactly this codec's type.</param>
    /// <param name="declinesRepeats">See <see cref="ValueRules.RefusesRepeats"/>.</param>
    /// <returns>The JSON, which is valid until this thread writes another value; empty to decline.</returns>
    public ReadOnlySpan<byte> Write(object value, bool declinesRepeats = true)
    {
        if (!_isPossible || !_writes.IsDue()) return [];
        var buffer = (_buffer ??= new byte[MaxWrittenBytes]).AsSpan(0, Math.Min(MaxWrittenBytes, PayloadLimit.Bytes));
        using var seen = declinesRepeats && MayRepeat ? new SeenObjects(_types.Repeats) : null;
        var writer = new DirectWriter(buffer, _types) { Seen = seen };
        bool isWritten;
        try
        {
            isWritten = Form.TryWriteObject(ref writer, value);
        }
        catch (Exception cause) when (IsRefusal(cause))
        {
            isWritten = false;
        }

        return _writes.Note(isWritten) ? buffer[..^writer.Free.Length] : [];
    }

    /// <returns>Null to decline.</returns>
    public object? Read(ReadOnlySpan<byte> json)
    {
        if (!_isPossible || !_reads.IsDue()) return null;
        var reader = new DirectReader(json, _types);
        object? value;
        try
        {
            value = Form.TryReadObject(ref reader);
        }
        catch (Exception cause) when (IsRefusal(cause))
        {
            value = null;
        }

        return _reads.Note(value is not null && reader.Rest.IsEmpty) ? value : null;
    }

    // For example an impossible date, invalid UTF-8, a duplicate key, or a comparer that other nodes lack.
    static bool IsRefusal(Exception cause) => cause is not (OutOfMemoryException or ThreadInterruptedException);

    /// <summary>
    /// Makes attempts rare while all are declined, as for a type with a converter in its last member. Both paths give
    /// the same result, so a race between threads is harmless.
    /// </summary>
    struct Attempts
    {
        const int Patience = 64;

        uint _declined;

        public bool IsDue() => _declined < Patience || ++_declined % Patience == 0;

        public bool Note(bool hasSucceeded)
        {
            if (!hasSucceeded) _declined++;
            else if (_declined > 0) _declined = 0;
            return hasSucceeded;
        }
    }
}

using System.Runtime.CompilerServices;

namespace AkkaRaft.Serialization;

/// <summary>The position in the JSON that a <see cref="DirectCodec"/> reads. It expects no white space.</summary>
internal ref struct DirectReader(ReadOnlySpan<byte> json, PayloadTypes types)
{
    int _depth;

    /// <summary>The bytes that have not been read yet.</summary>
    public ReadOnlySpan<byte> Rest { get; private set; } = json;

    public PayloadTypes Types { get; } = types;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Skip(int count) => Rest = Rest[count..];

    /// <summary>Consumes this character if it is the next one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Take(char expected)
    {
        if (Rest.IsEmpty || Rest[0] != expected) return false;
        Skip(1);
        return true;
    }

    /// <summary>Consumes these bytes if they are the next ones.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TakeAll(scoped ReadOnlySpan<byte> expected)
    {
        if (!Rest.StartsWith(expected)) return false;
        Skip(expected.Length);
        return true;
    }

    /// <summary>Consumes the start of an object, unless it is nested too deeply.</summary>
    public bool Open(scoped ReadOnlySpan<byte> start) => ++_depth <= PayloadDepth.Max && TakeAll(start);

    public bool Close()
    {
        _depth--;
        return Take(']');
    }
}

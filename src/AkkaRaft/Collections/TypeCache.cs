using System.Runtime.CompilerServices;

namespace AkkaRaft.Collections;

/// <summary>
/// Remembers a pure function of types that each request needs several times. A lookup makes no virtual call, unlike
/// that of a dictionary. Types that share a slot displace each other, so the function must be cheap too. Thread-safe.
/// </summary>
internal sealed class TypeCache<T>(Func<Type, T> compute)
{
    const int Slots = 128;

    readonly Known?[] _known = new Known?[Slots];

    public T this[Type type]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            var slot = RuntimeHelpers.GetHashCode(type) & (Slots - 1);
            return _known[slot] is { } known && ReferenceEquals(known.Type, type) ? known.Value : Compute(type, slot);
        }
    }

    T Compute(Type type, int slot)
    {
        var value = compute(type);
        _known[slot] = new Known(type, value);
        return value;
    }

    sealed record Known(Type Type, T Value);
}

namespace AkkaRaft.TestKit;

/// <summary>
/// A random stream that depends only on seed and purpose, so using one never changes another. Not thread-safe.
/// </summary>
public sealed class SimulationRandom
{
    readonly ElectionRandom _stream;
    readonly ulong _seed;

    /// <param name="seed">The seed of the run.</param>
    /// <param name="purpose">The name of the stream.</param>
    public SimulationRandom(ulong seed, string purpose)
    {
        ArgumentNullException.ThrowIfNull(purpose);
        _seed = seed;
        _stream = new ElectionRandom(StableHash.Of(seed, purpose));
    }

    /// <summary>Another stream of the same run.</summary>
    /// <param name="purpose">The name of the stream.</param>
    public SimulationRandom For(string purpose) => new(_seed, purpose);

    /// <summary>64 random bits.</summary>
    public ulong Bits() => _stream.Next();

    /// <summary>An integer within the bounds.</summary>
    /// <param name="min">The smallest.</param>
    /// <param name="max">The largest; not below <paramref name="min"/>.</param>
    public int Between(int min, int max)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, min);
        return (int)(min + (long)(Bits() % (ulong)((long)max - min + 1)));
    }

    /// <summary>A time within the bounds, in whole microseconds.</summary>
    /// <param name="min">The shortest.</param>
    /// <param name="max">The longest; not below <paramref name="min"/>.</param>
    public TimeSpan Between(TimeSpan min, TimeSpan max)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(max, min);
        var span = (ulong)((max - min).Ticks / TimeSpan.TicksPerMicrosecond);
        return min + TimeSpan.FromMicroseconds((long)(Bits() % (span + 1)));
    }

    /// <summary>A number from 0 to below 1.</summary>
    public double Fraction() => (Bits() >> 11) * (1.0 / (1UL << 53));

    /// <summary>True with this probability.</summary>
    /// <param name="probability">From 0, never, to 1, always.</param>
    public bool Chance(double probability) => Fraction() < probability;

    /// <summary>One of the choices, each equally likely.</summary>
    /// <typeparam name="T">Their type.</typeparam>
    /// <param name="choices">At least one.</param>
    public T Pick<T>(params IReadOnlyList<T> choices)
    {
        ArgumentNullException.ThrowIfNull(choices);
        ArgumentOutOfRangeException.ThrowIfZero(choices.Count, nameof(choices));
        return choices[Between(0, choices.Count - 1)];
    }

    /// <summary>One of the choices, each equally likely. They may have different types.</summary>
    /// <param name="choices">At least one.</param>
    public object Pick(params object[] choices) => Pick((IReadOnlyList<object>)choices);
}

/// <summary>Hashes that are the same in every process, unlike .NET's string hashes.</summary>
internal static class StableHash
{
    const ulong Prime = 0x100000001B3;
    const ulong Basis = 0xCBF29CE484222325;

    public static ulong Of(ulong seed, string text)
    {
        var hash = Mix(Basis, seed);
        foreach (var octet in Encoding.UTF8.GetBytes(text)) hash = (hash ^ octet) * Prime;
        return Finish(hash);
    }

    public static ulong Of(string text) => Of(0, text);

    public static ulong Mix(ulong hash, ulong value) => Finish(hash * Prime ^ value);

    static ulong Finish(ulong hash)
    {
        hash = (hash ^ (hash >> 33)) * 0xFF51AFD7ED558CCD;
        hash = (hash ^ (hash >> 33)) * 0xC4CEB9FE1A85EC53;
        return hash ^ (hash >> 33);
    }
}

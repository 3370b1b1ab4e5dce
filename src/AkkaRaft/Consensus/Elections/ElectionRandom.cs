namespace AkkaRaft.Consensus;

/// <summary>The core's random source, SplitMix64: a seed gives the same run on every runtime.</summary>
internal sealed class ElectionRandom(ulong seed)
{
    ulong _state = seed;

    public ulong Next()
    {
        _state += 0x9E3779B97F4A7C15;
        var z = _state;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
        return z ^ (z >> 31);
    }

    /// <summary>A uniformly random timeout, so that split votes are rare and resolve quickly (Raft 5.2).</summary>
    public TimeSpan Between(TimeSpan min, TimeSpan max) =>
        max <= min ? min : min + TimeSpan.FromTicks((long)(Next() % (ulong)(max - min).Ticks));

    /// <summary>Distributed like the least of four uniform values. Sqrt is exact on every machine.</summary>
    public TimeSpan EarlyBetween(TimeSpan min, TimeSpan max) =>
        max <= min ? min : max - ((max - min) * Math.Sqrt(Math.Sqrt((max - Between(min, max)) / (max - min))));

    /// <summary>From 0 to below 1.</summary>
    public double Fraction() => (Next() >> 11) * (1.0 / (1UL << 53));
}

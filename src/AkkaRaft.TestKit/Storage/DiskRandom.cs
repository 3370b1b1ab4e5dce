namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// Draws the latency and faults of disk requests. A request always takes the same number of draws: with a weaker fault
/// a seed's others stay the same, which shrinking needs.
/// </summary>
internal sealed class DiskRandom(SimulationRandom random)
{
    public (TimeSpan Time, bool IsSlow) Latency(DiskFaults faults)
    {
        var time = random.Between(faults.LatencyMin, faults.LatencyMax);
        var isSlow = random.Chance(faults.SlowProbability);
        var slow = random.Between(faults.SlowMin, faults.SlowMax);
        var stalls = random.Chance(faults.StallProbability);
        if (isSlow) time += slow;
        if (stalls) time += faults.StallTime;
        return (time, isSlow || stalls);
    }

    /// <summary><c>Stored</c> parts, from the first on, are on disk in spite of a failure.</summary>
    public (bool Fails, int Stored) Failure(DiskFaults faults, int parts)
    {
        var fails = random.Chance(faults.FailProbability);
        var isStored = random.Chance(faults.FailedButStored);
        var stored = parts == 0 ? 0 : random.Between(1, parts);
        return (fails, isStored ? stored : 0);
    }

    public bool IsRejected(DiskFaults faults) => random.Chance(faults.RejectProbability);

    /// <summary><c>After</c> is the share of events read before.</summary>
    public (bool Fails, double After) ReadError(DiskFaults faults)
    {
        var fails = random.Chance(faults.ReadErrorProbability);
        return (fails, random.Fraction());
    }

    /// <summary>The number of parts, from the first on.</summary>
    public int KeptByCrash(DiskFaults faults, int parts)
    {
        var fate = random.Fraction();
        var prefix = parts < 2 ? 0 : random.Between(1, parts - 1);
        if (fate < faults.CrashKeepsWhole) return parts;
        return fate < faults.CrashKeepsWhole + faults.CrashKeepsPrefix ? prefix : 0;
    }
}

namespace AkkaRaft.TestKit.Storage;

/// <summary>
/// Picks the latency and faults of disk requests. A request always uses the same count of random numbers, so weakening
/// one fault leaves a seed's others the same, which shrinking needs.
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

    /// <summary>Whether a write fails, and how many of its first parts are on disk anyway.</summary>
    public (bool Fails, int Stored) Failure(DiskFaults faults, int parts)
    {
        var fails = random.Chance(faults.FailProbability);
        var isStored = random.Chance(faults.FailedButStored);
        var stored = parts == 0 ? 0 : random.Between(1, parts);
        return (fails, isStored ? stored : 0);
    }

    public bool IsRejected(DiskFaults faults) => random.Chance(faults.RejectProbability);

    /// <summary>Whether a read fails, and after which share of the events.</summary>
    public (bool Fails, double After) ReadError(DiskFaults faults)
    {
        var fails = random.Chance(faults.ReadErrorProbability);
        return (fails, random.Fraction());
    }

    /// <summary>How many of the first parts of an unfinished write a crash keeps.</summary>
    public int KeptByCrash(DiskFaults faults, int parts)
    {
        var fate = random.Fraction();
        var prefix = parts < 2 ? 0 : random.Between(1, parts - 1);
        if (fate < faults.CrashKeepsWhole) return parts;
        return fate < faults.CrashKeepsWhole + faults.CrashKeepsPrefix ? prefix : 0;
    }
}

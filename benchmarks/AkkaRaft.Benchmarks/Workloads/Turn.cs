namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The CPU seconds of a store's servers, without the client's.</summary>
/// <param name="All">Of all three servers.</param>
/// <param name="Jit">How long they have compiled code, which .NET measures by the wall clock.</param>
/// <param name="Leader">Null for PostgreSQL, and if the leader has changed meanwhile.</param>
internal sealed record ServerCpu(double All, double Jit = 0, LeaderCpu? Leader = null);

/// <summary>The CPU seconds of the leader's process, and the part of them that its state machine has used.</summary>
internal sealed record LeaderCpu(double Process, double Machine);

/// <summary>One measured interval.</summary>
internal sealed record Turn(int Done, double Seconds, ServerCpu Cpu, double P99Milliseconds, double SlowestMilliseconds)
{
    public double Rate => Done / Seconds;

    public double JitShare => Cpu.Jit / Seconds;

    /// <summary>Its latencies are the worst of the turns.</summary>
    public static Turn Total(IReadOnlyList<Turn> turns)
    {
        LeaderCpu[] leaders = [.. turns.Select(turn => turn.Cpu.Leader).OfType<LeaderCpu>()];
        var cpu = new ServerCpu(turns.Sum(turn => turn.Cpu.All), turns.Sum(turn => turn.Cpu.Jit),
            leaders.Length < turns.Count ? null : new(leaders.Sum(of => of.Process), leaders.Sum(of => of.Machine)));
        return new(turns.Sum(turn => turn.Done), turns.Sum(turn => turn.Seconds), cpu,
            turns.Max(turn => turn.P99Milliseconds), turns.Max(turn => turn.SlowestMilliseconds));
    }

    public double MicrosecondsEach(double seconds) => seconds * 1e6 / Done;

    public override string ToString()
    {
        var leader = Cpu.Leader is not { } of ? "" : FormattableString.Invariant(
            $", leader {MicrosecondsEach(of.Process):0.0}, its machine {MicrosecondsEach(of.Machine):0.0}");
        return FormattableString.Invariant(
                $"{Done} at {Rate:0}/s; p99 {P99Milliseconds:0} ms, slowest {SlowestMilliseconds:0} ms; ")
            + FormattableString.Invariant($"CPU µs: all {MicrosecondsEach(Cpu.All):0.0}{leader}; JIT {JitShare:0.0%}");
    }
}

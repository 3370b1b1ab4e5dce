using AkkaRaft.Benchmarks.Workloads;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>A part of <see cref="WorkloadsBar"/> that runs transactions. Goals are ratios to release 0.5.</summary>
/// <param name="Title">The beginning of its rows in the report.</param>
/// <param name="Workload">Makes the workload anew for each store.</param>
/// <param name="InFlight">The default numbers of callers. The plan's own goals apply to the last.</param>
internal sealed record WorkloadsPlan(string Title, Func<IWorkload> Workload, params int[] InFlight)
{
    /// <summary>How much worse a figure may get if it has no goal of its own.</summary>
    public const double Tolerance = 0.05;

    const int HandlerMicroseconds = 150;
    const int RoundTripMilliseconds = 2;

    public bool IsOnDisk { get; private init; }

    public TimeSpan? RoundTrip { get; private init; }

    public bool HasFloor { get; private init; }

    public double? RateGoal { get; private init; }

    /// <summary>For the transactions per CPU second of the leader's state machine.</summary>
    public double? MachineGoal { get; private init; }

    public double? SlowestGoal { get; private init; }

    public static WorkloadsPlan TpcB(int accounts) =>
        new($"TPC-B, {Size(accounts)}", () => new BankWorkload(accounts), 16, 100)
            { HasFloor = true, MachineGoal = 2.3 };

    public static WorkloadsPlan TpcC(int warehouses) =>
        new($"TPC-C, {warehouses} warehouses", () => new WholesaleWorkload(warehouses), 16, 100)
            { HasFloor = true, MachineGoal = 2.3, RateGoal = 1.6 };

    public static WorkloadsPlan Tracked(int accounts) =>
        new($"TPC-B on tracked tables, {Size(accounts)}", () => new BankWorkload(accounts, TrackedBank.Name), 16, 100)
            { HasFloor = true };

    public static WorkloadsPlan Delay() =>
        new($"handlers of {HandlerMicroseconds} µs, {RoundTripMilliseconds} ms of round-trip delay",
                () => new SlowWorkload(HandlerMicroseconds), 200)
            { RoundTrip = TimeSpan.FromMilliseconds(RoundTripMilliseconds), RateGoal = 1.4 };

    public static WorkloadsPlan Disk(int accounts) =>
        new($"TPC-B on disk, {Size(accounts)}", () => new BankWorkload(accounts), 100)
            { IsOnDisk = true, RateGoal = 1.3, SlowestGoal = 0.25 };

    public static string Size(int accounts) => BarRun.Text($"{accounts:n0} accounts");
}

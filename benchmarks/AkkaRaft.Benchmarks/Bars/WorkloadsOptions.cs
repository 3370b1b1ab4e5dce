using System.CommandLine;

namespace AkkaRaft.Benchmarks.Bars;

internal enum WorkloadsPart
{
    TpcB,
    TpcC,
    Tracked,
    Delay,
    Disk,
    Memory,
    Restart,
    StateCheck,
}

/// <summary>The command line of <see cref="WorkloadsBar"/>.</summary>
internal static class WorkloadsOptions
{
    public static readonly Option<WorkloadsPart[]> Parts = new("--part")
    {
        DefaultValueFactory = _ => Enum.GetValues<WorkloadsPart>(), AllowMultipleArgumentsPerToken = true,
        Description = "The parts to run.",
    };

    public static readonly Option<int?> Accounts = new("--accounts")
        { Description = "In steps of 100,000. By default ten million for Disk and Memory, else one million." };

    public static readonly Option<int> Warehouses = new("--warehouses")
        { DefaultValueFactory = _ => 4, Description = "The scale of TPC-C." };

    public static readonly Option<int[]> InFlight = new("--in-flight")
    {
        AllowMultipleArgumentsPerToken = true,
        Description = "The numbers of concurrent callers. By default 200 for Delay, 100 for Disk, else 16 and 100.",
    };

    public static readonly Option<int> Flushes = new("--flushes")
        { DefaultValueFactory = _ => 3, Description = "The rounds of Disk, each of which lasts until a flush ends." };

    public static readonly Option<double> WarmUp = new("--warm-up")
        { DefaultValueFactory = _ => 60, Description = "The most seconds that a store runs until its JIT is done." };

    public static readonly Option<FileInfo> Other = new Option<FileInfo>("--other")
        { Description = "AkkaRaft.Benchmarks.dll of a build that takes PostgreSQL's place." }.AcceptExistingOnly();

    public static readonly Option<string> Settings = new("--settings")
        { DefaultValueFactory = _ => "", Description = "HOCON over the defaults, for all nodes." };

    public static Option[] All => [Parts, Accounts, Warehouses, InFlight, Flushes, WarmUp, Other, Settings];

    public static ParseResult Defaults
    {
        get
        {
            var command = new Command("workloads");
            foreach (var option in All) command.Add(option);
            return command.Parse("");
        }
    }
}

using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using AkkaRaft.Benchmarks.Bars;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Benchmarks.Floors;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>
/// <c>Missing</c> has reasons. <c>Costs</c> are of our nodes only. <c>Machines</c> says where each part was measured:
/// <see cref="RoundsPart"/>, <see cref="FailOverPart"/>, and each <see cref="OwnBar"/> by its name.
/// </summary>
internal sealed record ComparisonResult(
    DateTimeOffset Begun, ComparisonPlan Plan, IReadOnlyDictionary<string, string> Missing,
    IReadOnlyList<Measured> Results, IReadOnlyList<MeasuredFloor> Floors, IReadOnlyList<NodeCost> Costs,
    IReadOnlyList<FailOverResult> FailOvers, IReadOnlyList<BarResult> OwnBars,
    IReadOnlyDictionary<string, string> Machines)
{
    /// <summary>With the client inside the leader's process.</summary>
    public const string Inside = "akkaraft, inside";

    public const string RoundsPart = "rounds";

    public const string FailOverPart = "fail-over";

    const string CpuInfo = "/proc/cpuinfo";

    static readonly JsonSerializerOptions Json = new()
        { WriteIndented = true, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    public IContender Ours => Plan.Contenders[0];

    public IReadOnlyList<string> Columns =>
        [Ours.Name, Inside, .. Plan.Contenders.Skip(1).Select(contender => contender.Name)];

    public IReadOnlyList<BarResult> Bars => [.. ComparisonBars.Of(this), .. OwnBars];

    public static string Machine() => string.Create(CultureInfo.InvariantCulture,
        $"{Environment.ProcessorCount} cores ({Processor()}), "
        + $"{GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 1e9:0} GB, {RuntimeInformation.OSDescription}, "
        + $"{RuntimeInformation.FrameworkDescription}");

    public string ToJson(string command) => JsonSerializer.Serialize(new
    {
        Command = command,
        Begun,
        Plan.Rounds,
        WarmUpSeconds = Plan.WarmUp.TotalSeconds,
        MeasuredSeconds = Plan.Measured.TotalSeconds,
        Machines,
        Plan.SourceHash,
        Bars,
        OwnBars,
        Missing,
        Results,
        Floors,
        Costs,
        FailOvers,
    }, Json);

    /// <summary>Reads what <see cref="ToJson"/> wrote, which does not include the plan.</summary>
    public static ComparisonResult FromJson(string json, ComparisonPlan plan) =>
        JsonSerializer.Deserialize<ComparisonResult>(json, Json)! with { Plan = plan };

    public IReadOnlyDictionary<int, double> Of(string contender, Work work, Func<Measured, double> figure) =>
        Results.Where(result => result.Contender == contender && result.Work == work.Name)
            .ToDictionary(result => result.Round, figure);

    public double MedianOf(string contender, Work work, Func<Measured, double> figure) =>
        Spread.MedianOf(Of(contender, work, figure).Values);

    /// <summary>Null if no round has both.</summary>
    public Spread? RatioTo(string other, Work work, Func<Measured, double> figure) =>
        Ratio(Of(Ours.Name, work, figure), Of(other, work, figure));

    /// <summary>Within the same round; null if no round has both.</summary>
    public static Spread? Ratio(IReadOnlyDictionary<int, double> ours, IReadOnlyDictionary<int, double> theirs) =>
        Spread.Of([.. ours.Where(mine => theirs.ContainsKey(mine.Key)).Select(mine => mine.Value / theirs[mine.Key])]);

    // Virtual machines of one size differ in speed by a factor of two or more, so the number of cores is not enough.
    // Nor is the name: some hosts give all generations of a processor the same one.
    static string Processor() => ProcessorField("model name") is { } name
        ? $"{name}, model {ProcessorField("model")}"
        : $"{RuntimeInformation.ProcessArchitecture}";

    static string? ProcessorField(string name) => (File.Exists(CpuInfo) ? File.ReadLines(CpuInfo) : [])
        .Select(line => line.Split(':', 2, StringSplitOptions.TrimEntries))
        .FirstOrDefault(field => field[0] == name)?[^1];
}

using System.CommandLine;
using System.Globalization;
using AkkaRaft.Simulator;
using AkkaRaft.TestKit;

var machine = new Option<string>("--machine")
{
    Description = $"what the cluster runs: {string.Join(", ", Hunts.Kinds)}; with -archived after it, it has a log "
        + "archive, and with -actors, clients that tell their actors",
    HelpName = "name", DefaultValueFactory = _ => "map",
};
machine.AcceptOnlyFromAmong([.. Hunts.Machines]);
var faults = new Option<string[]>("--faults")
{
    Description = $"what may go wrong; several, which share the seeds: {string.Join(", ", Hunts.Profiles.Keys)}",
    DefaultValueFactory = _ => [nameof(Faults.All)],
    AllowMultipleArgumentsPerToken = true,
};
faults.AcceptOnlyFromAmong([.. Hunts.Profiles.Keys]);
var nodes = new Option<int?>("--nodes") { Description = "how many nodes, 1 to 9; default: each seed draws, 1 to 5" };
nodes.AcceptOnlyFromAmong([.. Enumerable.Range(1, 9).Select(count => $"{count}")]);
var seconds = new Option<int?>("--seconds")
{
    Description = "how many virtual seconds the faults go on; default: each seed draws, 3 to 20",
};
var seed = new Option<ulong?>("--seed") { Description = "run this seed only, and say all about it" };
var first = new Option<ulong?>("--first")
    { Description = "where the range of seeds begins; default: by the clock, so that each run has new ones" };
var seeds = new Option<long?>("--seeds") { Description = "how many seeds" };
var hours = new Option<double?>("--hours") { Description = "run for so many hours" };
var minutes = new Option<double?>("--minutes") { Description = "run for so many minutes" };
var threads = new Option<int>("--threads")
    { Description = "how many seeds at once", DefaultValueFactory = _ => Environment.ProcessorCount };
var failures = new Option<DirectoryInfo>("--failures") { Description = "where failures are kept as files",
    DefaultValueFactory = _ => new DirectoryInfo("artifacts/simulation") };
var html = new Option<FileInfo?>("--html") { Description = "with --seed: write a page that shows the run" };
var trace = new Option<FileInfo?>("--trace")
    { Description = "with --seed: write the protocol events of all nodes as JSON lines (docs/internals/trace.md)" };

var powerCuts = new Option<long?>("--power-cuts") { Description =
    "instead of clusters: cut the power under the log of a node so many times, and see whether it lost anything" };
var sweep = new Option<bool>("--corruption-sweep")
{
    Description = "instead of seeds: corrupt each block of each file of a node in turn, and count what is repaired",
};

var root = new RootCommand("Runs simulated AkkaRaft clusters under faults, seed after seed, with all invariants "
    + "checked after every step.")
{
    machine, faults, nodes, seconds, seed, first, seeds, hours, minutes, threads, failures, html, trace,
    powerCuts, sweep,
};
AtLeast(seconds, 1);
AtLeast(seeds, 1);
AtLeast(powerCuts, 1);
AtLeast(threads, 1);
MoreThanNone(hours);
MoreThanNone(minutes);
root.Validators.Add(parsed =>
{
    if (parsed.GetResult(seed) is null && (parsed.GetResult(html) ?? parsed.GetResult(trace)) is { } file)
        parsed.AddError($"{file.Option.Name} shows one run: say which, with {seed.Name}.");
    if (parsed.GetResult(seed) is not null && new Option[]
        { first, seeds, hours, minutes }.FirstOrDefault(option => parsed.GetResult(option) is not null) is { } range)
        parsed.AddError($"{seed.Name} runs one seed, and {range.Name} is for many: say one of them.");
    if (parsed.GetResult(seed) is not null && parsed.GetResult(faults) is { Tokens.Count: > 1 })
        parsed.AddError($"{seed.Name} runs one seed, with one kind of {faults.Name}: say which.");
    if (parsed.GetResult(hours) is not null && parsed.GetResult(minutes) is not null)
        parsed.AddError($"{hours.Name} and {minutes.Name} both say for how long: say one of them.");
});
root.SetAction(parsed =>
{
    if (parsed.GetValue(powerCuts) is { } cuts)
    {
        var (made, events) = PowerCuts.Run(parsed.GetValue(first) ?? parsed.GetValue(seed) ?? Hunt.FreshSeed(), cuts,
            parsed.GetValue(threads), Console.WriteLine);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture,
            $"{made} power cuts, {events} acknowledged events read, nothing lost"));
        return 0;
    }

    if (parsed.GetValue(sweep))
    {
        var results = CorruptionSweep.Run(stride: 1, parsed.GetValue(threads));
        foreach (var line in CorruptionSweep.Report(results)) Console.WriteLine(line);
        return results.Any(one => one.Outcome > SweepOutcome.Repaired) ? 1 : 0;
    }

    List<Hunt> hunts = [.. parsed.GetValue(faults)!.Distinct(StringComparer.OrdinalIgnoreCase).Select(profile =>
        new Hunt(parsed.GetValue(machine)!, profile, parsed.GetValue(nodes), parsed.GetValue(seconds)))];
    if (parsed.GetValue(seed) is { } only)
        return hunts[0].RunOne(only, parsed.GetValue(html)?.FullName, parsed.GetValue(trace)?.FullName);

    var time = parsed.GetValue(hours) is { } h ? TimeSpan.FromHours(h) : parsed.GetValue(minutes) is { } m
        ? TimeSpan.FromMinutes(m) : (TimeSpan?)null;
    var count = parsed.GetValue(seeds) ?? (time is null ? 500 : long.MaxValue);
    var begin = parsed.GetValue(first) ?? Hunt.FreshSeed();
    return Hunt.RunAll(hunts, begin, count, time, parsed.GetValue(threads), parsed.GetValue(failures)!.FullName);
});
return await root.Parse(args).InvokeAsync();

// The parser itself reports values that are not numbers.
static void AtLeast(Option option, long least) => option.Validators.Add(result =>
{
    if (result.Tokens is [var token] && long.TryParse(token.Value, CultureInfo.InvariantCulture, out var value)
        && value < least) result.AddError($"{option.Name} is at least {least}.");
});

static void MoreThanNone(Option option) => option.Validators.Add(result =>
{
    if (result.Tokens is [var token] && double.TryParse(token.Value, CultureInfo.InvariantCulture, out var value)
        && value is not (> 0 and <= 24 * 365))
        result.AddError($"{option.Name} is more than 0, and {24 * 365} at most.");
});

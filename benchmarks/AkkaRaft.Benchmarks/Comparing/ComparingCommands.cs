using System.CommandLine;
using AkkaRaft.Benchmarks.Bars;
using AkkaRaft.Benchmarks.Contenders;
using AkkaRaft.Tool;

namespace AkkaRaft.Benchmarks.Comparing;

internal static class ComparingCommands
{
    const string DataFile = "comparison.json";

    public static Command Compare()
    {
        var names = new Option<string[]>("--contender") { AllowMultipleArgumentsPerToken = true,
            Description = "Only these; ours is always the first. Default: all." };
        var rounds = new Option<int>("--rounds")
            { DefaultValueFactory = _ => 5, Description = "How many rounds; the table has their medians." };
        var warmUp = new Option<double>("--warm-up") { DefaultValueFactory = _ => 20, Description = "Seconds for which each contender writes before the first round: the JIT of ours needs 25 to 50 on two cores, rounds included." };
        var seconds = new Option<double>("--seconds")
            { DefaultValueFactory = _ => 3, Description = "Seconds that each work is measured in each round." };
        var full = new Option<bool>("--full")
            { Description = "Also latency over offered load, failover and all features: hours, and 20 GB of disk." };
        var resume = new Option<bool>("--resume")
            { Description = "Continues the run in --output: measures only the parts that are missing or have failed." };
        var kills = new Option<int>("--kills")
            { DefaultValueFactory = _ => 50, Description = "With --full: how often each leader is killed." };
        var output = new Option<string>("--output") { DefaultValueFactory = _ => "docs/benchmarks",
            Description = "The folder that gets the table (Markdown), the data (JSON) and plots (SVG)." };
        var folder = FolderOption();
        var command = new Command("compare", "Measures AkkaRaft and its peers side by side, in rounds.")
            { names, rounds, warmUp, seconds, full, resume, kills, output, folder };
        command.SetAction(async (parsed, _) =>
        {
            var plan = new ComparisonPlan(Wanted(parsed.GetValue(names)!), OwnFolder(parsed.GetValue(folder)!),
                parsed.GetValue(rounds), TimeSpan.FromSeconds(parsed.GetValue(warmUp)),
                TimeSpan.FromSeconds(parsed.GetValue(seconds)))
            {
                Full = parsed.GetValue(full),
                Kills = parsed.GetValue(kills),
            };
            var words = parsed.Tokens.Skip(1).Where(token => token.Value != resume.Name)
                .Select(token => Path.IsPathRooted(token.Value) ? Path.GetFileName(token.Value) : token.Value);
            var line = $"./build.sh bench {string.Join(' ', words)}".TrimEnd();
            var data = Path.Combine(parsed.GetValue(output)!, DataFile);
            if (parsed.GetValue(resume)) plan = plan with { Resumed = InterruptedRun.FinishedParts(data, plan, line) };
            var compared = await new Comparison(plan, Console.Error.WriteLine, Keep).Run();
            Console.WriteLine(await Write(compared));
            Console.WriteLine(new BarReport(line, compared.Begun, compared.Bars, Notes: []).ToMarkdown());
            foreach (var (name, why) in compared.Missing)
                await Console.Error.WriteLineAsync($"The report is incomplete. {name} is missing: {why}.");
            return compared.Missing.Count == 0 ? ExitCodes.Done : 1;

            Task Keep(ComparisonResult soFar) => Write(soFar);

            Task<string> Write(ComparisonResult result) => WriteTo(parsed.GetValue(output)!, result, line);
        });
        return command;
    }

    public static Command FailOvers()
    {
        var names = new Argument<string[]>("contenders") { Arity = ArgumentArity.OneOrMore };
        var runs = new Option<int>("--runs")
            { DefaultValueFactory = _ => 50, Description = "How often the leader is killed." };
        var electionTimeout = new Option<int>("--election-timeout")
            { DefaultValueFactory = _ => FailOver.DefaultTimeout,
            Description = "The lower election timeout in milliseconds; the upper one is twice that." };
        var warmUp = new Option<double>("--warm-up")
            { DefaultValueFactory = _ => 15, Description = "Seconds for which it writes before the first time." };
        var folder = FolderOption();
        var command = new Command("fail-over",
            "Kills the leader again and again, and says how long it took until the next acknowledged write.")
            { names, runs, electionTimeout, warmUp, folder };
        command.SetAction(async (parsed, _) =>
        {
            var timeout = parsed.GetValue(electionTimeout);
            IContender[] contenders =
                [.. parsed.GetValue(names)!.Select(name => FailOver.WithTimeout(AllContenders.Named(name), timeout))];
            foreach (var contender in contenders)
            {
                if (await contender.WhyMissing() is { } missing)
                    throw new ArgumentException($"{contender.Title} cannot be measured here: {missing}");
            }

            var results = await new FailOver(contenders, OwnFolder(parsed.GetValue(folder)!), timeout,
                Console.Error.WriteLine).Run(parsed.GetValue(runs), TimeSpan.FromSeconds(parsed.GetValue(warmUp)));
            foreach (var (contender, result) in contenders.Zip(results))
                Console.WriteLine($"{contender.Title}, {result.Describe()}");
            return results.All(result => result.Failure is null) ? ExitCodes.Done : 1;
        });
        return command;
    }

    static Option<string> FolderOption() => new("--folder")
        { DefaultValueFactory = _ => Path.GetTempPath(), Description = "On the disk that is measured." };

    static string OwnFolder(string folder) => Path.Combine(folder, $"akkaraft-bench-{Guid.NewGuid():n}");

    static IReadOnlyList<IContender> Wanted(string[] names)
    {
        var ours = AllContenders.InOrder[0];
        return names.Length == 0 ? AllContenders.InOrder
            : [ours, .. names.Select(AllContenders.Named).Distinct().Where(contender => contender != ours)];
    }

    static async Task<string> WriteTo(string folder, ComparisonResult result, string command)
    {
        Directory.CreateDirectory(folder);
        // First, since tables and pictures can be made from it again. An interruption must leave the old file intact.
        var data = Path.Combine(folder, DataFile);
        await File.WriteAllTextAsync($"{data}.new", result.ToJson(command));
        File.Move($"{data}.new", data, overwrite: true);
        var text = ComparisonReport.Of(result, command);
        await File.WriteAllTextAsync(Path.Combine(folder, "README.md"), text);
        Plots.Draw(result, folder);
        return text;
    }
}

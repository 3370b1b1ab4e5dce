using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AkkaRaft.TestSupport;

namespace AkkaRaft.Benchmarks.Comparing;

/// <summary>
/// Reads the finished parts of a full run, so that one failure after hours does not cost them all. No figure compares
/// two parts, so the run may continue on another machine.
/// </summary>
internal static class InterruptedRun
{
    /// <summary>Identifies the measured code. Unlike the commit, it stays the same when the manual changes.</summary>
    public static string HashOfSource() => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(
        string.Concat(RepositoryRoot.Files("src", "*.cs").Concat(RepositoryRoot.Files("hocon", "*.conf"))
            .Order(StringComparer.Ordinal).Select(file => RepositoryRoot.Read(file))))));

    /// <exception cref="ArgumentException">There is no such run, or its figures would not fit this one.</exception>
    public static ComparisonResult FinishedParts(string file, ComparisonPlan plan, string command)
    {
        if (!File.Exists(file)) throw Refusal("does not exist");
        var text = File.ReadAllText(file);
        using var json = JsonDocument.Parse(text);
        Require(nameof(plan.SourceHash), plan.SourceHash, "is from other source code");
        Require("Command", command, "is from a run with other options");
        var run = ComparisonResult.FromJson(text, plan);

        // Contenders are compared within a round, so one that is missing cannot be measured later by itself.
        if (plan.Contenders.Select(one => one.Name).Append(Comparison.Floors).Any(run.Missing.ContainsKey))
            run = run with { Results = [], Floors = [], Costs = [], FailOvers = [] };
        return run with
        {
            FailOvers = run.FailOvers.All(one => one.Failure is null) ? run.FailOvers : [],
            OwnBars = [.. run.OwnBars.GroupBy(one => one.Source)
                .Where(feature => !feature.Any(one => one.IsMissing)).SelectMany(feature => feature)],
        };

        void Require(string name, string value, string otherwise)
        {
            if (!json.RootElement.TryGetProperty(name, out var stored) || stored.GetString() != value)
                throw Refusal(otherwise);
        }

        ArgumentException Refusal(string why) =>
            new($"There is no run to resume, because {file} {why}. Start a new run without --resume.");
    }
}

using System.Globalization;
using System.Text.RegularExpressions;

namespace AkkaRaft.Mutants;

/// <summary>Tests of one project; the first failure ends them.</summary>
internal abstract partial class Stage
{
    const string ProcessDied = "the test process dies";

    public abstract string Name { get; }

    public abstract string Project { get; }

    /// <summary>The project below src whose mutants it tests.</summary>
    public virtual string Library => SourceChange.MainLibrary;

    /// <summary>Their files decide the verdict, besides the library.</summary>
    public abstract IReadOnlyList<string> TestFolders { get; }

    /// <summary>The mutant is built in the tree; null for none. <paramref name="caughtBy"/> caught it last.</summary>
    public abstract Task<Verdict> Run(
        Tree tree, Mutant? mutant, string? caughtBy, TimeSpan time, CancellationToken stop);

    /// <summary>
    /// <paramref name="longest"/> is several times what the tests take on an idle machine: a slower mutant hangs.
    /// </summary>
    protected async Task<Verdict> Test(Tree tree, Mutant? mutant, string filter,
        IReadOnlyDictionary<string, string> variables, TimeSpan longest, TimeSpan time, CancellationToken stop)
    {
        var environment = new Dictionary<string, string>(variables) { [CombinedSource.Variable] = mutant?.Name ?? "" };
        var first = await TestOnce(tree, filter, environment, longest, time, stop);
        if (first is not { Outcome: Outcome.Caught, By: ProcessDied }) return first;
        // The test platform can die by itself and hides then what had failed.
        var second = await TestOnce(
            tree, filter, environment, longest, time - TimeSpan.FromSeconds(first.Seconds), stop);
        return second with { Seconds = first.Seconds + second.Seconds };
    }

    async Task<Verdict> TestOnce(Tree tree, string filter, IReadOnlyDictionary<string, string> environment,
        TimeSpan longest, TimeSpan time, CancellationToken stop)
    {
        var shortened = time < longest;
        var run = await Command.Run(
            tree.Root, shortened ? time : longest, environment, stop,
            "dotnet", "test", tree.TestsOf(Project), "--filter", filter, "--", "xUnit.StopOnFail=true");
        var seconds = run.Took.TotalSeconds;
        var failed = FailedTest().Match(run.Output);
        if (failed.Success)
        {
            return FailedSeed().Match(run.Output) is { Success: true } seed
                ? new Verdict(Outcome.Caught, seed.Groups[2].Value.Trim(), long.Parse(seed.Groups[1].Value, CultureInfo.InvariantCulture), seconds)
                : new Verdict(Outcome.Caught, failed.Groups[1].Value, null, seconds);
        }

        if (run.OutOfTime)
        {
            return shortened
                ? new Verdict(Outcome.Undecided, "out of time", null, seconds)
                : new Verdict(Outcome.Caught, $"{filter}: does not end", null, seconds);
        }

        if (run.Succeeded && NoTest().IsMatch(run.Output)) return new Verdict(Outcome.Absent, "no test of the stage exists", null, seconds);
        if (run.Succeeded) return new Verdict(Outcome.Survived, "", null, seconds);
        if (HostDied().IsMatch(run.Output)) return new Verdict(Outcome.Caught, ProcessDied, null, seconds);
        throw new MutantsException($"The tests {filter} in {tree.Root} ended with exit code {run.ExitCode} and without a failed test:\n{run.LastLines(15)}");
    }

    /// <summary>The name in a verdict, without a theory's arguments.</summary>
    [GeneratedRegex(@"^AkkaRaft\.[\w.+]+")]
    protected static partial Regex TestName();

    [GeneratedRegex(@"^\s+Failed (\S.*?) \[[^\]]*\]\s*$", RegexOptions.Multiline)]
    private static partial Regex FailedTest();

    // Printed by the simulation's hunting test.
    [GeneratedRegex(@"\bseed (\d+) of \d+:(.*)")]
    private static partial Regex FailedSeed();

    [GeneratedRegex("No test (matches|is available)")]
    private static partial Regex NoTest();

    [GeneratedRegex("test run was aborted|[Tt]est host process (crashed|exited)")]
    private static partial Regex HostDied();
}

/// <summary>
/// Runs the tests with Category=Hunt. They take seeds 1 to AKKARAFT_HUNT_SEEDS for each of AKKARAFT_HUNT_FAULTS
/// and AKKARAFT_HUNT_MACHINES, and print "seed S of N: what is broken" at the first failure.
/// </summary>
/// <remarks>
/// Deployments, indexes, idempotency keys and overload have their scripted tests in this project, and random runs meet
/// few of their rules. So a mutant of that layer gets those tests too.
/// </remarks>
internal sealed class SimulationStage(int seeds) : Stage
{
    const string RandomRuns = "Category=Hunt";

    static readonly string Scripted = string.Join('|',
        ((string[])["Watching", "Deployments", "Migrations", "Indexes", "Handlers", "Machines",
            "Cluster.OverloadTests"])
        .Select(part => $"FullyQualifiedName~Simulation.Tests.{part}."));

    static readonly string[] Actions = ["Actions", "Timers", "Outbox", "Feeds"];
    static readonly string[] ScriptedFolders = ["StateMachine", "Upgrades", "Builds", "Requests", "Writes", "Watches"];

    public override string Name => "sim";

    public override string Project => "AkkaRaft.Simulation.Tests";

    public override IReadOnlyList<string> TestFolders => ["tests/AkkaRaft.Simulation.Tests/", "tests/AkkaRaft.TestSupport/", "src/AkkaRaft.TestKit/"];

    TimeSpan Longest => TimeSpan.FromMinutes(5) + (seeds * TimeSpan.FromSeconds(5));

    public override async Task<Verdict> Run(
        Tree tree, Mutant? mutant, string? caughtBy, TimeSpan time, CancellationToken stop)
    {
        var seconds = 0.0;
        foreach (var filter in FiltersFor(tree, mutant, caughtBy))
        {
            var verdict = await Test(tree, mutant, filter, time - TimeSpan.FromSeconds(seconds), stop);
            seconds += verdict.Seconds;
            if (verdict.Outcome is Outcome.Caught or Outcome.Undecided) return verdict with { Seconds = seconds };
        }

        return new Verdict(Outcome.Survived, "", null, seconds);
    }

    // Whatever caught the mutant last comes first: a test, or else the seeds.
    static IEnumerable<string> FiltersFor(Tree tree, Mutant? mutant, string? caughtBy)
    {
        string[] filters = mutant is null || IsIn(ScriptedFolders, tree, mutant)
            ? [Scripted, RandomRuns]
            : [RandomRuns];
        return caughtBy is null ? filters
            : TestName().Match(caughtBy) is { Success: true } test ? filters.Prepend($"FullyQualifiedName={test.Value}")
            : filters.OrderBy(filter => filter != RandomRuns);
    }

    Task<Verdict> Test(Tree tree, Mutant? mutant, string filter, TimeSpan time, CancellationToken stop) => Test(
        tree, mutant, filter,
        new Dictionary<string, string>
        {
            ["AKKARAFT_HUNT_SEEDS"] = seeds.ToString(CultureInfo.InvariantCulture),
            ["AKKARAFT_HUNT_FAULTS"] = IsIn(Actions, tree, mutant) ? "Recoveries,All" : FaultsFor(mutant),
            ["AKKARAFT_HUNT_MACHINES"] = IsIn(Actions, tree, mutant) ? "actions"
                : ConcernsOrder(mutant) ? "bank-actors,indexes-actors,tables-actors"
                : IsIn(["Watches", "Projections"], tree, mutant) ? "market"
                : IsIn(["Indexes", "LongQueries"], tree, mutant) ? "indexes,indexes-on-disk"
                : IsIn(["Transactions", "Idempotency", "EvaluatedWrites.cs"], tree, mutant) ? "bank,reminders"
                : IsIn(["Archive"], tree, mutant) ? "tables-archived,bank-archived"
                : IsIn(["Proposals.cs"], tree, mutant) ? "map,tables,bank"
                : IsIn(["Tables"], tree, mutant) ? "tables-on-disk,tables" : "map,tables",
            ["AKKARAFT_SHRINK"] = "0",
        }, Longest, time, stop);

    static bool IsIn(string[] folders, Tree tree, Mutant? mutant) =>
        mutant?.Changes.Any(change => tree.SourceOf(change).Split('/').Intersect(folders).Any()) == true;

    // The order of an actor's commands is kept in files that have other jobs too, so only the rule tells it.
    static bool ConcernsOrder(Mutant? mutant) => mutant?.Name.Contains("-ordered-", StringComparison.Ordinal) == true;

    // What members agree on matters only where they differ.
    static string FaultsFor(Mutant? mutant) =>
        mutant?.Changes.Any(change => change.File.EndsWith("Agreement.cs", StringComparison.Ordinal)
            || change.File.EndsWith("CommandAcceptance.cs", StringComparison.Ordinal)
            || change.File.EndsWith("Upgrades.cs", StringComparison.Ordinal)) == true
            ? "Upgrades" : "All";
}

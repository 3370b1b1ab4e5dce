using AkkaRaft.TestKit.Cluster;
using AkkaRaft.TestKit.Planning;
using AkkaRaft.TestKit.Shrinking;

namespace AkkaRaft.TestKit.Scenarios;

/// <summary>
/// Reports a failure: the problem, how to repeat it, a small script that fails the same way, and the last events. Files
/// have the rest.
/// </summary>
internal sealed class FailureReport(Scenario scenario, RunResult original, string test, string folder)
{
    const int TraceLines = 200;
    const int AllTraceLines = 4096;

    readonly FailureFiles _files = new(folder, test, original.Plan.Seed);
    readonly StringBuilder _text = new();

    /// <summary>Builds the report. It shrinks the run first, unless <c>AKKARAFT_SHRINK=0</c>.</summary>
    public static SimulationFailedException Of(Scenario scenario, RunResult failed, string test) =>
        Of(scenario, failed, test, FailureFiles.DefaultFolder, IsShrinkingOn ? new ShrinkBudget() : null);

    /// <summary>Builds the report. Without a budget it does not shrink the run.</summary>
    public static SimulationFailedException Of(Scenario scenario, RunResult failed, string test, string folder,
        ShrinkBudget? budget)
    {
        // A run without events cannot get smaller.
        var shrunk = budget is null || failed.Failure!.Problem == ScenarioRun.NothingHappened
            ? null
            : OnThread(() => Shrinker.Shrink(scenario, failed, budget));
        return new FailureReport(scenario, failed, test, folder).Make(shrunk);
    }

    static bool IsShrinkingOn => Environment.GetEnvironmentVariable("AKKARAFT_SHRINK") != "0";

    /// <summary>Runs the work on a thread with a stack large enough for a simulation.</summary>
    static T OnThread<T>(Func<T> work)
    {
        var result = default(T);
        Exception? broken = null;
        var thread = new Thread(() =>
        {
            try
            {
                result = work();
            }
            catch (Exception thrown)
            {
                broken = thrown;
            }
        }, SeedRunner.StackSize) { IsBackground = true, Name = "AkkaRaft shrinking" };
        thread.Start();
        thread.Join();
        return broken is null
            ? result!
            : throw new InvalidOperationException($"Shrinking a failed run has itself failed: {broken.Message}",
                broken);
    }

    SimulationFailedException Make(ShrinkResult? shrunk)
    {
        var seed = original.Plan.Seed;
        var facts = original.Failure!.Facts!;
        Line($"Seed {seed}: {Sentence(original.Failure.Problem, facts)}");
        Line($"Repeat it: {facts.ReplayCommand}");
        Line();
        var reported = original;
        if (shrunk is { Plan: { } plan, Run: { } run })
        {
            reported = run;
            WriteScript(plan, shrunk);
        }
        else if (shrunk is not null)
        {
            WriteNotRepeated(shrunk);
        }

        WriteDetails(reported, isOriginal: ReferenceEquals(reported, original));
        WriteFiles(reported);
        return new SimulationFailedException(seed, original.Failure.Problem, _text.ToString())
            { Facts = reported.Failure!.Facts };
    }

    void WriteScript(RunPlan plan, ShrinkResult shrunk)
    {
        var from = original.Plan;
        Line($"Made smaller, from {from.Actions.Count} actions to {plan.Actions.Count}: {from.Faults()} faults to "
            + $"{plan.Faults()}, {from.Operations()} operations to {plan.Operations()}, {from.Nodes} nodes to "
            + $"{plan.Nodes}, {from.Clients} clients to {plan.Clients}, {Seconds(from.Duration)} to "
            + $"{Seconds(plan.Duration)}. This script fails with the same problem:");
        Line();
        foreach (var line in ScriptText.Indented(ScriptText.Test(scenario, plan, test))) Line(line);
        Line();
        var took = string.Create(CultureInfo.InvariantCulture,
            $"{shrunk.Budget.Runs} runs, {shrunk.Budget.Passed.TotalSeconds:0.0} s");
        Line(shrunk.Budget.Reached is { } reached
            ? $"It may not be the smallest: {reached}."
            : $"None of its faults and operations can be left out ({took}).");
        Line();
    }

    void WriteNotRepeated(ShrinkResult shrunk)
    {
        var instead = shrunk.Run switch
        {
            null => "there was no time to repeat it",
            { Failure: { } other } =>
                $"when it was repeated with the same seed it failed otherwise: {Sentence(other.Problem, other.Facts!)}",
            _ => "when it was repeated with the same seed it did not fail",
        };
        Line($"The run could not be made smaller: {instead}."
            + (shrunk.Run is null
                ? ""
                : " Something in it depends on more than the seed: look for clocks, threads, static state and unseeded "
                + "randomness in the state machine, the commands and the workload."));
        if (shrunk.Run is not null && original.StateMachine?.IsAssignableTo(typeof(TransactionalStateMachine)) == true)
            Line("A seed repeats only if handlers read Clock instead of DateTime.UtcNow, and Entry.Random or "
                + "Entry.NewGuid() instead of Random.Shared or Guid.NewGuid(). Clock follows the virtual time.");
        Line();
    }

    void WriteDetails(RunResult reported, bool isOriginal)
    {
        var facts = reported.Failure!.Facts!;
        Line(isOriginal ? "What was found:" : "What was found when the script was run:");
        Line($"{reported.Failure.Problem} at {facts.At.TotalSeconds:0.000000} virtual seconds: {facts.What}");
        Line();
        Line(facts.Details(TraceLines));
        Line();
    }

    void WriteFiles(RunResult reported)
    {
        _files.Write(".txt", OriginalReport());
        if (!ReferenceEquals(reported, original)) _files.Write(".cs", ScriptText.File(scenario, reported, test));
        if ((reported.Verdict?.Picture ?? original.Verdict?.Picture) is { } picture) _files.Write(".svg", picture);
        Line("Files: the full report of the original run, with its trace (.txt); the script (.cs); the picture of the "
            + "history (.svg); those that there are:");
        foreach (var path in _files.Written) Line($"  {path}");
        if (_files.Problem is { } problem) Line($"  {problem}");
    }

    string OriginalReport()
    {
        var facts = original.Failure!.Facts!;
        var report = new StringBuilder(facts.Heading(original.Plan.Seed, original.Failure.Problem)).AppendLine();
        report.AppendLine(CultureInfo.InvariantCulture, $"What really happened: {original.Counters}").AppendLine();
        report.AppendLine("The full plan as a script; an operation of a client that was far behind was left out, and "
            + "the script does not do that:").AppendLine();
        report.AppendLine(ScriptText.Test(scenario, original.Plan, test));
        report.AppendLine("What the clients saw (virtual seconds):");
        foreach (var operation in original.History.Operations) report.AppendLine(OperationLine(operation));
        report.AppendLine().AppendLine(facts.Details(AllTraceLines));
        return report.ToString();
    }

    static string OperationLine(Operation operation) => string.Create(CultureInfo.InvariantCulture,
        $"  {operation.Number,5} client {operation.Client}: {operation.Invoked.TotalSeconds:0.000000} to "
        + $"{operation.Returned?.TotalSeconds,10:0.000000} "
        + $"{(operation.Input is IdempotentCommand keyed ? $"{keyed.Command} with key {keyed.Key}" : operation.Input)}"
        + $" -> {operation.Outcome} {operation.Output ?? operation.Error}");

    static string Sentence(string problem, FailureFacts facts) =>
        string.Create(CultureInfo.InvariantCulture,
            $"{problem} at {facts.At.TotalSeconds:0.000000} virtual seconds: "
            + $"{facts.What.Split('\n')[0].Trim().TrimEnd(':')}");

    static string Seconds(TimeSpan time) =>
        string.Create(CultureInfo.InvariantCulture, $"{time.TotalSeconds:0.######} s");

    void Line(string line = "") => _text.AppendLine(line);
}

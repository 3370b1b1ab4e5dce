using AkkaRaft.TestKit.Planning;
using AkkaRaft.TestKit.Scenarios;

namespace AkkaRaft.TestKit.Shrinking;

/// <summary>Prints a plan as a C# test that makes the calls of <see cref="ScenarioRun"/> at the same times.</summary>
internal static class ScriptText
{
    /// <summary>A test method.</summary>
    public static string Test(Scenario scenario, RunPlan plan, string test) =>
        $"[Fact]\npublic void {Identifier(test)}_seed_{plan.Seed}()\n{Block(Body(scenario, plan))}";

    public static string File(Scenario scenario, RunResult run, string test) =>
        string.Concat(Namespaces(run, scenario.KnownTypes).Select(name => $"using {name};\n"))
        + $"\npublic sealed class {Identifier(test)}_seed_{run.Plan.Seed}_script\n"
        + Block(Test(scenario, run.Plan, test));

    public static IEnumerable<string> Indented(string code) =>
        code.TrimEnd('\n').Split('\n').Select(line => line.Length > 0 ? "    " + line : "");

    static string Block(string code) => $"{{\n{string.Join('\n', Indented(code))}\n}}\n";

    public static string Body(Scenario scenario, RunPlan plan)
    {
        var text = new StringBuilder();
        AppendCluster(text, scenario, plan);
        text.Append("cluster.Start();\n");
        var at = TimeSpan.Zero;
        foreach (var action in plan.Actions)
        {
            Pass(action.At);
            text.Append(action.Code).Append('\n');
        }

        Pass(plan.Duration);
        AppendHealing(text, scenario, plan);
        return text.ToString();

        void Pass(TimeSpan until)
        {
            if (until > at) text.Append(CultureInfo.InvariantCulture, $"cluster.RunFor({CodeText.Of(until - at)});\n");
            at = until;
        }
    }

    static void AppendCluster(StringBuilder text, Scenario scenario, RunPlan plan)
    {
        var own = scenario.Code.Settings;
        var planned = string.Concat(plan.Settings.Select(setting => "." + setting.Code));
        if (own is not null && planned.Length > 0)
            text.Append(CultureInfo.InvariantCulture, $"Func<RaftSettings, RaftSettings> settingsOfTest = {own};\n");
        var settings = (own, planned) switch
        {
            (null, "") => null,
            (null, _) => $"settings => settings{planned}",
            (_, "") => own,
            _ => $"settings => settingsOfTest(settings{planned})",
        };
        text.Append(CultureInfo.InvariantCulture,
            $"using var cluster = new SimulatedCluster(seed: {plan.Seed}, new ClusterOptions\n").Append("{\n");
        Option("Nodes", $"{plan.Nodes}");
        Option("Spares", plan.Spares > 0 ? $"{plan.Spares}" : null);
        Option("AutoJoin", plan.AutoJoin ? "true" : null);
        Option("Clients", $"{plan.Clients}");
        Option("StateMachine", scenario.Code.StateMachine);
        Option("NextStateMachine", scenario.Code.NextStateMachine);
        Option("PayloadTypes", scenario.KnownTypes.Count > 0
            ? $"[{string.Join(", ", scenario.KnownTypes.Select(type => $"typeof({CodeText.Of(type)})"))}]"
            : null);
        Option("Settings", settings);
        Option("Fingerprint", scenario.Code.Fingerprint);
        Option("Outbox", scenario.Code.Outbox);
        Option("Services", scenario.Code.Services);
        Option("CompareSnapshots", scenario.ComparesSnapshots ? "true" : null);
        Option("UpgradesLibrary", plan.UpgradesLibrary ? "true" : null);
        Option("HasArchive", scenario.HasArchive ? "true" : null);
        Option("RestartStoppedNodes", plan.RestartStoppedNodes ? "true" : null);
        Option("SharedDatabase", plan.SharedDatabase ? "true" : null);
        text.Append("});\n");

        void Option(string name, string? value)
        {
            if (value is not null) text.Append(CultureInfo.InvariantCulture, $"    {name} = {value},\n");
        }
    }

    static void AppendHealing(StringBuilder text, Scenario scenario, RunPlan plan)
    {
        text.Append("\n// All faults end: now the cluster must elect, serve and converge.\n");
        text.Append("cluster.EndFaults();\n");
        text.Append(CultureInfo.InvariantCulture, $"var healed = cluster.Now + {CodeText.Of(plan.HealWithin)};\n");
        if (plan.Upgrades) text.Append("cluster.UpgradeAll();\n");
        if (plan.AutoJoin) text.Append("if (!cluster.RunUntilJoined(healed - cluster.Now)) return;\n");
        RunUntil(nameof(Conditions.LeaderElected));
        if (plan.Recovers) text.Append("cluster.MendRecoveries(healed - cluster.Now);\n");
        if (plan.WipesDisks) text.Append("cluster.MendWipedDisks(healed - cluster.Now);\n");
        if (plan.Upgrades) RunUntil(nameof(Conditions.Upgraded));
        foreach (var last in plan.LastOperations)
            text.Append(CultureInfo.InvariantCulture,
                $"cluster.SendUntilDone({CodeText.Of(last.Input)}, client: {last.Client}, patience: healed - "
                + $"cluster.Now);\n");
        RunUntil(nameof(Conditions.OperationsEnded));
        RunUntil(nameof(Conditions.Converged));
        foreach (var check in scenario.Checks)
            text.Append(CultureInfo.InvariantCulture, $"cluster.Check({check.Code});\n");

        void RunUntil(string condition) =>
            text.Append(CultureInfo.InvariantCulture,
                $"cluster.RunUntil(Conditions.{condition}, healed - cluster.Now);\n");
    }

    /// <summary>The namespaces of the script's types. Those that a check needs are unknown.</summary>
    static IEnumerable<string> Namespaces(RunResult run, IReadOnlyList<Type> types)
    {
        var inputs = run.Plan.Actions.Select(action => action.Operation?.Input)
            .Concat(run.Plan.LastOperations.Select(last => last.Input));
        return inputs.Select(input => input?.GetType()).Append(run.StateMachine).Concat(types)
            .Select(type => type?.Namespace)
            .Concat(["System", "System.Collections.Generic", "System.Linq", "AkkaRaft", "AkkaRaft.TestKit", "Xunit"])
            .OfType<string>().Distinct()
            .OrderBy(name => name.Split('.')[0] == "System" ? 0 : 1).ThenBy(name => name, StringComparer.Ordinal);
    }

    static string Identifier(string test) =>
        string.Concat(test.Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '_'));
}

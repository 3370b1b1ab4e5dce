using System.Runtime.CompilerServices;
using AkkaRaft.TestKit.Reports;
using AkkaRaft.TestKit.Scenarios;

namespace AkkaRaft.TestKit;

/// <summary>
/// Runs scenarios with many seeds: <c>Simulate.Seeds(500, cluster => cluster.StateMachine(...).Clients(4, ...))</c>.
/// </summary>
/// <remarks>
/// <para>Environment variables: <c>AKKARAFT_SEED</c> runs only this seed. <c>AKKARAFT_FIRST_SEED</c> begins the range
/// (default 1). <c>AKKARAFT_THREADS</c> is the number of seeds at once (default: the cores).</para>
/// <para>With <c>AKKARAFT_SEED</c>: <c>AKKARAFT_HTML</c> names a file for a page that shows the run,
/// <c>AKKARAFT_TRACE</c> one for the nodes' protocol events as JSON lines, to check against a formal
/// specification.</para>
/// <para>A failure's report has a script for a test class, with as few faults, operations and nodes as still fail.
/// Shrinking takes at most 400 runs or a minute; <c>AKKARAFT_SHRINK=0</c> turns it off.</para>
/// <para><c>akkaraft-failures/</c> beside the test assembly then has the original report (<c>.txt</c>), the script
/// (<c>.cs</c>), and the picture of a history that is not linearizable (<c>.svg</c>).</para>
/// </remarks>
public static class Simulate
{
    /// <summary>Runs consecutive seeds, several at once, until one fails.</summary>
    /// <param name="count">The number of seeds.</param>
    /// <param name="define">Defines the scenario; called once.</param>
    /// <param name="test">Set by the compiler, for the report.</param>
    /// <exception cref="SimulationFailedException">A run failed.</exception>
    public static void Seeds(int count, Action<Scenario> define, [CallerMemberName] string test = "")
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        var scenario = Defined(define);
        if (Number("AKKARAFT_SEED") is { } only)
        {
            RunOnly(only, scenario, test);
            return;
        }

        RunFiles.RefuseForMany();
        new SeedRunner(scenario, test).Run(Number("AKKARAFT_FIRST_SEED") ?? 1, count);
    }

    /// <summary>Runs one seed.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="define">Defines the scenario; called once.</param>
    /// <param name="test">Set by the compiler, for the report.</param>
    /// <exception cref="SimulationFailedException">The run failed.</exception>
    public static void Seed(ulong seed, Action<Scenario> define, [CallerMemberName] string test = "") =>
        RunOnly(seed, Defined(define), test);

    static void RunOnly(ulong seed, Scenario scenario, string test)
    {
        using var files = RunFiles.Asked(test);
        new SeedRunner(scenario, test) { Files = files }.Run(seed, 1);
    }

    internal static Scenario Defined(Action<Scenario> define)
    {
        ArgumentNullException.ThrowIfNull(define);
        var scenario = new Scenario();
        define(scenario);
        scenario.Validate();
        return scenario;
    }

    internal static ulong? Number(string variable)
    {
        var text = Environment.GetEnvironmentVariable(variable);
        if (string.IsNullOrEmpty(text)) return null;
        return ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException($"{variable} = \"{text}\" is not an integer from 0 to {ulong.MaxValue}.");
    }
}

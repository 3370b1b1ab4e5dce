namespace AkkaRaft.Process.Tests.Support;

/// <summary>The sizes and the seed of the long tests. <c>./build.sh soak</c> sets these variables.</summary>
internal static class Soak
{
    public static int KillRounds => Number("AKKARAFT_KILL_ROUNDS", 2);

    public static int DowningRounds => Number("AKKARAFT_DOWNING_ROUNDS", 1);

    public static int ChaosOperations => Number("AKKARAFT_CHAOS_OPERATIONS", 1_500);

    public static int ChaosSeed => Number("AKKARAFT_CHAOS_SEED", TestSeed.Fixed);

    /// <summary>The variables that repeat this run's faults and requests, though not their timing.</summary>
    public static string Repeat => "To repeat the plan, run this test with " + string.Join(' ',
        ((string[])["AKKARAFT_CHAOS_OPERATIONS", "AKKARAFT_JOURNAL_EVENTS", "AKKARAFT_JOURNAL_FAULTS"])
            .Select(name => $"{name}={Environment.GetEnvironmentVariable(name)}").Where(pair => pair[^1] != '=')
            .Prepend($"AKKARAFT_CHAOS_SEED={ChaosSeed}")) + ".";

    /// <summary>Adds <see cref="Repeat"/> to the failure of a test that uses <see cref="ChaosSeed"/>.</summary>
    public static async Task Seeded(Task test)
    {
        try
        {
            await test;
        }
        catch (Exception failure)
        {
            throw new ShouldAssertException($"{Repeat}\n{failure.Message}", failure);
        }
    }

    public static int JournalEvents => Number("AKKARAFT_JOURNAL_EVENTS", 4_000);

    public static int JournalFaults => Number("AKKARAFT_JOURNAL_FAULTS", 5);

    public static bool IsRunning => Environment.GetEnvironmentVariable("AKKARAFT_SOAK") == "1";

    public static string? ChaosLog =>
        Environment.GetEnvironmentVariable("AKKARAFT_CHAOS_LOG") is { Length: > 0 } file ? file : null;

    static int Number(string variable, int byDefault)
    {
        var text = Environment.GetEnvironmentVariable(variable);
        if (string.IsNullOrEmpty(text)) return byDefault;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw new InvalidOperationException($"{variable} = {text}: must be a number of 1 or more.");
    }
}

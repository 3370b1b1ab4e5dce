namespace AkkaRaft.Process.Tests.Support;

/// <summary><c>./build.sh soak</c> sets these variables.</summary>
internal static class Soak
{
    public static int KillRounds => Number("AKKARAFT_KILL_ROUNDS", 2);

    public static int DowningRounds => Number("AKKARAFT_DOWNING_ROUNDS", 1);

    public static int ChaosOperations => Number("AKKARAFT_CHAOS_OPERATIONS", 1_500);

    public static int ChaosSeed => Number("AKKARAFT_CHAOS_SEED", 20_261_123);

    public static int JournalEvents => Number("AKKARAFT_JOURNAL_EVENTS", 4_000);

    public static int JournalFaults => Number("AKKARAFT_JOURNAL_FAULTS", 5);

    public static bool IsRunning => Environment.GetEnvironmentVariable("AKKARAFT_SOAK") == "1";

    public static string? ChaosLog => Environment.GetEnvironmentVariable("AKKARAFT_CHAOS_LOG") is { Length: > 0 } file ? file : null;

    static int Number(string variable, int unlessTold)
    {
        var text = Environment.GetEnvironmentVariable(variable);
        if (string.IsNullOrEmpty(text)) return unlessTold;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number > 0
            ? number
            : throw new InvalidOperationException($"{variable} = {text}: must be a number of 1 or more.");
    }
}

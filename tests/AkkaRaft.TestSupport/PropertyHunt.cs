namespace AkkaRaft.TestSupport;

/// <summary><c>./build.sh soak properties</c> multiplies the inputs of each property by AKKARAFT_HUNT.</summary>
internal static class PropertyHunt
{
    /// <summary>From this factor on, the tests require that each rare event has occurred.</summary>
    const int Long = 10;

    static readonly int s_times = Times(Environment.GetEnvironmentVariable("AKKARAFT_HUNT"));

    public static bool IsLong => s_times >= Long;

    public static int Iterations(int normally) => checked(normally * s_times);

    /// <summary>For a script whose seeds only vary its timing.</summary>
    public static ulong Seeds(ulong normally, ulong inLongHunt) => IsLong ? inLongHunt : normally;

    static int Times(string? text)
    {
        if (string.IsNullOrEmpty(text)) return 1;
        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var times) && times > 0
            ? times
            : throw new InvalidOperationException($"AKKARAFT_HUNT = {text}: must be a number of 1 or more.");
    }
}

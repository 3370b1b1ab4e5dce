namespace AkkaRaft.TestSupport;

/// <summary>
/// The seeds of randomized tests. They change only with a release, so an unrelated commit neither causes a failure nor
/// hides one. Searching with new seeds is the job of the soaks.
/// </summary>
internal static class TestSeed
{
    /// <summary>A positive number derived from the last release's commit.</summary>
    public static int Fixed { get; } = FromHash(Build.LastRelease.Commit);

    /// <summary>AKKARAFT_SEED if it is set; otherwise the fixed seed, or a fresh one in a soak.</summary>
    public static ulong OfProperties { get; } = Choose(Environment.GetEnvironmentVariable("AKKARAFT_SEED"),
        isSoak: Environment.GetEnvironmentVariable("AKKARAFT_HUNT") is { Length: > 0 });

    public static ulong Choose(string? variable, bool isSoak)
    {
        if (string.IsNullOrEmpty(variable)) return (ulong)(isSoak ? Random.Shared.Next(1, int.MaxValue) : Fixed);
        return ulong.TryParse(variable, NumberStyles.None, CultureInfo.InvariantCulture, out var seed)
            ? seed
            : throw new InvalidOperationException($"AKKARAFT_SEED = {variable}: must be a number.");
    }

    public static int FromHash(string hash) => Convert.ToInt32(hash[..7], 16) + 1;
}

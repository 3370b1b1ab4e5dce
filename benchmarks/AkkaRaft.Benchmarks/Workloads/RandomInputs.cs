namespace AkkaRaft.Benchmarks.Workloads;

/// <summary>The distributions that the specifications define. All bounds are inclusive.</summary>
internal static class RandomInputs
{
    public static int Between(this Random random, int min, int max) => random.Next(min, max + 1);

    public static decimal Money(this Random random, int minCents, int maxCents) =>
        random.Between(minCents, maxCents) * 0.01m;

    public static string Text(this Random random, int min, int max) =>
        random.GetString("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789", random.Between(min, max));

    /// <summary>TPC-C's NURand.</summary>
    public static int Skewed(this Random random, int mask, int min, int max, int constant) =>
        (((random.Between(0, mask) | random.Between(min, max)) + constant) % (max - min + 1)) + min;
}

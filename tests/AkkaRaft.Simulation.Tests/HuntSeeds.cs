using System.Runtime.CompilerServices;

namespace AkkaRaft.Simulation.Tests;

/// <summary>Seeds that are the same in each run, except in a soak. AKKARAFT_SEED overrides them.</summary>
static class HuntSeeds
{
    /// <summary>The start of a range of a million seeds. Prints how to run a test with this range again.</summary>
    public static ulong First(ITestOutputHelper output, [CallerMemberName] string test = "")
    {
        output.WriteLine($"Repeat this test: AKKARAFT_SEED={TestSeed.OfProperties} dotnet test "
            + $"tests/AkkaRaft.Simulation.Tests -c Release --filter \"FullyQualifiedName~{test}\"");
        return TestSeed.OfProperties * 1_000_000;
    }
}

namespace AkkaRaft.Process.Tests.Support;

/// <summary>
/// The tests that run a compiler, which takes all cores. They run one by one after all others, because nodes beside
/// them would miss their election timeouts.
/// </summary>
[CollectionDefinition(Alone, DisableParallelization = true)]
public sealed class Compiling : ICollectionFixture<BuiltPackages>
{
    /// <summary>The name of the collection.</summary>
    public const string Alone = "compiling";

    /// <summary>Only ends a build that hangs: on a slow machine the longest takes a few minutes.</summary>
    public const int MostMinutes = 30;
}

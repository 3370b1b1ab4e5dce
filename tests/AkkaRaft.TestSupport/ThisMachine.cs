using AkkaRaft.Build;
using Xunit;

namespace AkkaRaft.TestSupport;

/// <summary>What the machine that runs the tests has.</summary>
internal static class ThisMachine
{
    public static Prerequisites Prerequisites { get; } = new(RepositoryRoot.Folder);

    public static bool Has(Needs needs) => Prerequisites.Missing(needs) is null;

    /// <summary>The full path of a program that the test has declared as a need.</summary>
    public static string PathOf(string program) =>
        Prerequisites.Find(program) ?? throw new FileNotFoundException($"{program} is not installed.");
}

/// <summary>A test that is skipped, with the reason, on a machine that lacks what it needs.</summary>
public sealed class FactWithAttribute : FactAttribute
{
    /// <summary>Checks the needs when tests are discovered.</summary>
    public FactWithAttribute(Needs needs) => Skip = ThisMachine.Prerequisites.Missing(needs);
}

/// <summary>A theory that is skipped, with the reason, on a machine that lacks what it needs.</summary>
public sealed class TheoryWithAttribute : TheoryAttribute
{
    /// <summary>Checks the needs when tests are discovered.</summary>
    public TheoryWithAttribute(Needs needs) => Skip = ThisMachine.Prerequisites.Missing(needs);
}

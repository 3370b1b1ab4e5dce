using System.Runtime.CompilerServices;
using Akka.Configuration.Hocon;

namespace AkkaRaft.Settings.Files;

/// <summary>
/// Bounds the time, memory and stack that HOCON's <c>${...}</c> substitutions take: thirty lines that each double the
/// one before would otherwise expand to gigabytes.
/// </summary>
internal sealed class ExpansionBudget
{
    // Roughly in characters. Each visit to a value counts as several.
    const long Limit = 16 * 1024 * 1024;
    const int PerValue = 16;

    long _spent;

    /// <summary>Accounts for a value; free if no substitution is its cause.</summary>
    public void Spend(IEnumerable<IHoconElement> elements, Reference? cause)
    {
        if (cause is not null) Spend(elements.Sum(SizeOf), cause);
    }

    /// <exception cref="HoconFileException">The budget or the stack is used up.</exception>
    public void Spend(long work, Reference? cause)
    {
        if (cause is null) return;
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack()) throw cause.Error("leads through too many others");
        if ((_spent += PerValue + work) > Limit)
            throw cause.Error("makes the configuration too large: look for a value that repeats the one before");
    }

    static long SizeOf(IHoconElement element) => element is HoconLiteral { Value: { } text } ? 1 + text.Length : 1;
}

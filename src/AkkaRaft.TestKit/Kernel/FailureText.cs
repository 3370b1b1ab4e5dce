using System.Runtime.CompilerServices;

namespace AkkaRaft.TestKit.Kernel;

/// <summary>A text that is formatted only if a condition does not hold.</summary>
[InterpolatedStringHandler]
internal ref struct FailureText
{
    DefaultInterpolatedStringHandler _text;

    public FailureText(int literalLength, int formattedCount, bool condition, out bool isWanted)
    {
        isWanted = !condition;
        _text = isWanted
            ? new DefaultInterpolatedStringHandler(literalLength, formattedCount, CultureInfo.InvariantCulture)
            : default;
    }

    /// <summary>Formats the text only if the caller is not on the kernel's own thread.</summary>
    public FailureText(int literalLength, int formattedCount, SimulationKernel kernel, out bool isWanted) =>
        this = new FailureText(literalLength, formattedCount, kernel.IsDriverThread, out isWanted);

    public void AppendLiteral(string value) => _text.AppendLiteral(value);

    public void AppendFormatted<T>(T value) => _text.AppendFormatted(value);

    public void AppendFormatted<T>(T value, string? format) => _text.AppendFormatted(value, format);

    public string ToStringAndClear() => _text.ToStringAndClear();
}

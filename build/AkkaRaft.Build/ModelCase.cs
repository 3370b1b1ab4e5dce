using System.Text.RegularExpressions;

namespace AkkaRaft.Build;

/// <summary>One search of a model in tests/models.</summary>
/// <param name="Model">The path of its file.</param>
/// <param name="Bounds">The values of its constants, such as <c>MAX_TERM=3 MAX_LOG=2</c>.</param>
/// <param name="Without">The rule that is missing, so that Spin must find a violation; null for none.</param>
public sealed partial record ModelCase(string Model, string Bounds, string? Without)
{
    /// <summary>The negative controls at the model's first bounds, and then its real rules at all bounds.</summary>
    public static IReadOnlyList<ModelCase> Of(string model)
    {
        var text = File.ReadAllText(model);
        var real = BoundsLine().Matches(text).Select(line => new ModelCase(model, line.Groups[1].Value, null)).ToList();
        return [.. RuleLine().Matches(text).Select(rule => real[0] with { Without = rule.Groups[1].Value }), .. real];
    }

    /// <summary>Says what Spin has found, and whether that is what it must find.</summary>
    /// <param name="output">All that Spin has printed. Its exit code says nothing.</param>
    public (bool IsRight, string Result) Judge(string output)
    {
        var states = States().Match(output);
        if (!states.Success) return (false, "Spin has not run");
        var count = $"{double.Parse(states.Groups[1].Value, CultureInfo.InvariantCulture):N0} states";
        if (Violation().IsMatch(output)) return (Without is not null, $"found after {count}");
        return output.Contains("errors: 0", StringComparison.Ordinal) && !Incomplete().IsMatch(output)
            ? (Without is null, $"no violation in all {count}")
            : (false, $"the search has ended early, after {count}");
    }

    /// <summary>The model, its bounds and the missing rule.</summary>
    public override string ToString() =>
        $"{Path.GetFileNameWithoutExtension(Model)} {Bounds}{(Without is null ? "" : $" WITHOUT={Without}")}";

    [GeneratedRegex(@"^ \* Bounds: ([\w= ]+)", RegexOptions.Multiline)]
    private static partial Regex BoundsLine();

    [GeneratedRegex(@"^#define (\w+) \d+ +/\*", RegexOptions.Multiline)]
    private static partial Regex RuleLine();

    [GeneratedRegex(@"([\d.e+]+) states, stored")]
    private static partial Regex States();

    // An index out of bounds is reported as an assertion too.
    [GeneratedRegex("assertion violated(?!.*invalid array index)")]
    private static partial Regex Violation();

    [GeneratedRegex("Search not completed|depth too small|out of memory|MEMLIM")]
    private static partial Regex Incomplete();
}

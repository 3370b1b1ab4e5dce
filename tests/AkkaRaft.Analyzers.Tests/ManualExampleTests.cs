using System.Text.RegularExpressions;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>The test projects that hold the manual's examples are built without this analyzer.</summary>
public sealed partial class ManualExampleTests
{
    [Fact, Slow]
    public async Task No_example_of_the_manual_has_a_finding()
    {
        var examples = RepositoryRoot.Files("docs", "*.md").Append("README.md")
            .SelectMany(page => Example().Matches(RepositoryRoot.Read(page)))
            .ToLookup(match => match.Groups["file"].Value, match => match.Groups["code"].Value);
        List<string> findings = [];

        foreach (var file in examples.Where(file => RepositoryRoot.Read(file.Key).Contains("StateMachine")))
        {
            var shown = file.SelectMany(code => code.Split('\n', StringSplitOptions.TrimEntries)).ToHashSet();
            // The file lacks the rest of its project, and may have deliberate mistakes that the manual does not show.
            var found = await Snippet.AnalyzeBroken(RepositoryRoot.Read(file.Key));
            findings.AddRange(found.Where(one => shown.Contains(LineOf(one))).Select(one => $"{file.Key}: {one}"));
        }

        examples.ShouldNotBeEmpty();
        findings.ShouldBeEmpty();
    }

    static string LineOf(Diagnostic found) => found.Location.SourceTree!.GetText().Lines
        .GetLineFromPosition(found.Location.SourceSpan.Start).ToString().Trim();

    [GeneratedRegex(@"<!-- example: (?<file>\S+\.cs) -->\s+```csharp(?<code>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();
}

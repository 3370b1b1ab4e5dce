using System.Text.RegularExpressions;
using ModelCase = AkkaRaft.Build.ModelCase;

namespace AkkaRaft.Process.Tests.Building;

/// <summary>The texts of tests/models, and the verdict on a search.</summary>
public sealed partial class ModelTests
{
    const string Complete = "State-vector 88 byte, depth reached 9, errors: 0\n   1.2e+07 states, stored\n";

    public static TheoryData<string> Models => [.. RepositoryRoot.Files("tests/models", "*.pml")];

    [Theory, MemberData(nameof(Models))]
    public void A_model_is_short_and_names_code_that_exists_and_the_manual_has_its_bounds(string model)
    {
        var (text, source) = (RepositoryRoot.Read(model), RepositoryRoot.Files("src/AkkaRaft", "*.cs"));

        text.Split('\n').Length.ShouldBeLessThan(400);
        Rule().Count(text).ShouldBeGreaterThan(5);
        foreach (Match rule in Rule().Matches(text))
        {
            var file = source.Single(path => Path.GetFileName(path) == $"{rule.Groups["type"]}.cs");
            RepositoryRoot.Read(file).ShouldMatch($@"\b{rule.Groups["member"]}\b");
        }

        foreach (var bounds in ModelCase.Of(RepositoryRoot.PathOf(model)).Select(one => one.Bounds).Distinct())
            RepositoryRoot.Read("docs/internals/models.md").ShouldContain(bounds);
    }

    [Theory]
    [InlineData("error: max search depth too small\n" + Complete)]
    [InlineData("Warning: Search not completed\n" + Complete)]
    [InlineData("pan:1: invalid end state\nerrors: 1\n 5 states, stored")]
    [InlineData("pan:1: assertion violated - invalid array index\nerrors: 1\n 5 states, stored")]
    [InlineData("spin: model.pml:3, Error: syntax error")]
    public void A_search_that_has_not_ended_properly_counts_neither_as_a_proof_nor_as_a_violation(string output)
    {
        var real = new ModelCase("model.pml", "N=1", Without: null);

        real.Judge(Complete).IsRight.ShouldBeTrue();
        (real with { Without = "RULE" }).Judge(Complete).IsRight.ShouldBeFalse();
        real.Judge(output).IsRight.ShouldBeFalse();
        (real with { Without = "RULE" }).Judge(output).IsRight.ShouldBeFalse();
    }

    [GeneratedRegex(@"^#define \w+ \d+ +/\* (?<type>\w+)\.(?<member>\w+):", RegexOptions.Multiline)]
    internal static partial Regex Rule();
}

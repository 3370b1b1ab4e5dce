using System.Text.RegularExpressions;
using ModelCase = AkkaRaft.Build.ModelCase;

namespace AkkaRaft.Process.Tests.Building;

/// <summary>The models of tests/models. <c>./build.sh models</c> also checks their larger bounds.</summary>
[Collection(Compiling.Alone)]
public sealed partial class ModelTests
{
    const string Complete = "State-vector 88 byte, depth reached 9, errors: 0\n   1.2e+07 states, stored\n";
    const string Smallest = "tests/models/bootstrap.pml";

    public static TheoryData<string> Models => [.. RepositoryRoot.Files("tests/models", "*.pml")];

    /// <summary>
    /// A search depends on no code of the product, so its verdict stands until its model changes. The smallest model is
    /// always searched, which tests the verb itself.
    /// </summary>
    [FactWith(Needs.Spin | Needs.Shell), Slow]
    public async Task Each_model_that_changed_since_the_last_release_holds_with_its_rules_and_fails_without_each()
    {
        foreach (var model in RepositoryRoot.Files("tests/models", "*.pml"))
        {
            // Without history git fails too, and the model counts as changed.
            var comparison = await Bash.Run(RepositoryRoot.Folder, $"git cat-file -e {Release.All[^1].Commit}:{model}; "
                + $"git diff --quiet {Release.All[^1].Commit} -- {model} tests/models/rules.h");
            if (comparison.ExitCode != 0 || model == Smallest || Soak.IsRunning) await Search(model);
        }
    }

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
            RepositoryRoot.Read("docs/models.md").ShouldContain(bounds);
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

    static async Task Search(string model)
    {
        var said = await Bash.Succeeds(RepositoryRoot.Folder,
            $"./build.sh models --quick {Path.GetFileNameWithoutExtension(model)}", Compiling.MostMinutes);

        said.ShouldEndWith($"{Rule().Count(RepositoryRoot.Read(model)) + 2} passed, 0 failed\n");
    }

    [GeneratedRegex(@"^#define \w+ \d+ +/\* (?<type>\w+)\.(?<member>\w+):", RegexOptions.Multiline)]
    private static partial Regex Rule();
}

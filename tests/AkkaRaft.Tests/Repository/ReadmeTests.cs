using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Repository;

public sealed partial class ReadmeTests
{
    [Theory]
    [InlineData("README.md", "samples/Seats/Program.cs")]
    [InlineData("docs/upgrades.md", "samples/Upgrade/Version2/Stock.cs")]
    [InlineData("docs/serializers.md", "tests/AkkaRaft.Tests/Serialization/ShelfExample.cs")]
    public void A_page_that_people_copy_shows_a_whole_file(string page, string file) => Examples(page)
        .First(example => example.File == file).Text.ShouldBe(RepositoryRoot.Read(file).TrimEnd());

    [Fact]
    public void Each_example_on_a_page_is_in_the_file_that_it_names()
    {
        var examples = RepositoryRoot.Files("docs", "*.md").Append("README.md").SelectMany(Examples).ToList();

        examples.Count.ShouldBeGreaterThan(15);
        examples.Where(example => !Lines(RepositoryRoot.Read(example.File)).Contains(Lines(example.Text), StringComparison.Ordinal)).ShouldBeEmpty();
    }

    static IEnumerable<(string Page, string File, string Text)> Examples(string page) =>
        Example().Matches(RepositoryRoot.Read(page)).Select(example => (page, example.Groups["file"].Value, example.Groups["text"].Value));

    // A part is indented less on its page than in its file.
    static string Lines(string text) => string.Join('\n', text.Split('\n').Select(line => line.Trim()));

    [GeneratedRegex(@"<!-- example: (?<file>\S+) -->\n```(?:csharp|hocon)\n(?<text>.*?)\n```", RegexOptions.Singleline)]
    private static partial Regex Example();
}

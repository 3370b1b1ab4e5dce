using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Repository;

public sealed partial class KnownBugsTests
{
    static readonly string Page = RepositoryRoot.Read("docs", "internals", "known-bugs.md");

    static readonly IReadOnlyList<(string Bug, string Test)> Marks =
        [.. RepositoryRoot.Files("tests", "*.cs").SelectMany(file => MarksIn(RepositoryRoot.Read(file)))];

    internal static IReadOnlyList<string> Ids { get; } = [.. Row().Matches(Page).Select(row => row.Groups["id"].Value)];

    /// <summary>Bugs that cannot be put into the source.</summary>
    internal static IReadOnlyList<string> WithoutMutant { get; } = [.. Reason().Matches(Page).Select(row => row.Groups["id"].Value)];

    [Fact]
    public void Each_bug_has_one_row_and_tests_that_have_its_trait()
    {
        Ids.ShouldBe(Enumerable.Range(1, 95).Select(number => $"B{number:00}"));
        Marks.Select(mark => mark.Bug).Distinct().Order(StringComparer.Ordinal).ShouldBe(Ids);
    }

    [Fact]
    public void The_test_that_a_row_names_has_the_trait_of_its_bug() =>
        Row().Matches(Page).Select(row => (row.Groups["id"].Value, row.Groups["test"].Value)).Except(Marks).ShouldBeEmpty();

    static IEnumerable<(string Bug, string Test)> MarksIn(string source) =>
        from test in Test().Matches(source)
        where Mark().IsMatch(test.Groups["attributes"].Value)
        let type = Class().Matches(source).Last(type => type.Index < test.Index).Groups["name"].Value
        from mark in Mark().Matches(test.Groups["attributes"].Value)
        select (mark.Groups["id"].Value, $"{type}.{test.Groups["name"].Value}");

    // | B28 | bug | seen in | rule | `Class.Test` |
    [GeneratedRegex(@"^\| (?<id>B\d\d) \|.*\| `(?<test>\w+\.\w+)` \|$", RegexOptions.Multiline)]
    private static partial Regex Row();

    // | B83 | why |
    [GeneratedRegex(@"^\| (?<id>B\d\d) \| [^|]* \|$", RegexOptions.Multiline)]
    private static partial Regex Reason();

    [GeneratedRegex(@"(?<attributes>(?:^    \[.*\n)+)    public [^(\n]* (?<name>\w+)\(", RegexOptions.Multiline)]
    private static partial Regex Test();

    [GeneratedRegex(@"^(?:\w+ )*class (?<name>\w+)", RegexOptions.Multiline)]
    private static partial Regex Class();

    [GeneratedRegex(@"Trait\(""RaftBug"", ""(?<id>\w+)""\)")]
    private static partial Regex Mark();
}

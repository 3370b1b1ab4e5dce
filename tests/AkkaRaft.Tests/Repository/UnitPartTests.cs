using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Repository;

/// <summary><c>./build.sh test unit</c> leaves out the folder Groups and the category Integration.</summary>
public sealed partial class UnitPartTests
{
    [Fact]
    public void Tests_outside_Groups_that_start_a_group_or_a_database_are_in_the_category_Integration()
    {
        var starting = RepositoryRoot.Files("tests/AkkaRaft.Tests", "*.cs")
            .Where(file => !file.Contains("/Groups/")
                && !file.EndsWith($"/{nameof(UnitPartTests)}.cs", StringComparison.Ordinal))
            .Select(file => (File: file, Text: RepositoryRoot.Read(file)))
            .Where(source => Test().IsMatch(source.Text) && StartsGroup().IsMatch(source.Text)).ToList();

        starting.ShouldNotBeEmpty();
        starting.Where(source => !source.Text.Contains("Trait(\"Category\", \"Integration\")"))
            .Select(source => source.File).ShouldBeEmpty();
    }

    [GeneratedRegex(@"\[(Fact|Theory)")]
    private static partial Regex Test();

    [GeneratedRegex(@"\b(LocalCluster|BusyGroup|ReleasedGroup|PostgresServer)\b|Raft\.Get\(\w+\)\s*\.Start\(")]
    private static partial Regex StartsGroup();
}

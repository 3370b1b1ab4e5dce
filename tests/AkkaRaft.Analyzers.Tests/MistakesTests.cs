namespace AkkaRaft.Analyzers.Tests;

public sealed class MistakesTests
{
    [Fact]
    public Task Another_handlers_write_to_a_captured_table_is_no_write_back() =>
        Snippet.ShouldReport("AKR010", Machines.WithTables("""
            var table = Table<int, Account>("captured");
            Command((Ask ask) => { table[1] = new Account(); });
            Command((Do c) => { [|table[c.Number].Balance|] -= 1; });
            Command((long n) => { var a = table[1]; var b = table[2]; a.Balance--; [|b.Balance|]++; table[1] = a; });
            """));

    /// <summary>The tenth mistake, ThrowsHalfway, is not reported, because its command is rolled back.</summary>
    [Fact]
    public async Task The_compiler_reports_the_typical_mistakes()
    {
        var source = RepositoryRoot.Read("tests", "AkkaRaft.Process.Tests", "Mistakes", "Machines.cs");

        var found = await Snippet.Analyze(source);

        found.ShouldAllBe(diagnostic => diagnostic.Severity >= DiagnosticSeverity.Warning);
        found.Select(diagnostic => $"{ClassAt(diagnostic.Location.SourceSpan.Start)} {diagnostic.Id}").Distinct()
            .ShouldBe(
            [
                "UsesTheClock AKR001", "MakesAGuid AKR002", "ReadsTheEnvironment AKR003", "UsesHashOrder AKR005",
                "UsesAHashCode AKR006", "UsesTheCulture AKR007", "CountsInAField AKR009", "DoesNotWriteBack AKR010",
                "ReturnsATask AKR004",
            ]);

        string ClassAt(int position) => source[..position].Split(" class ")[^1].Split(' ')[0];
    }
}

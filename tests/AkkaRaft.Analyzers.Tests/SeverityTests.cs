using System.Text.RegularExpressions;
using static AkkaRaft.Analyzers.Tests.Machines;
using static Microsoft.CodeAnalysis.DiagnosticSeverity;

namespace AkkaRaft.Analyzers.Tests;

public sealed class SeverityTests
{
    const string Mistakes = "Use(DateTime.Now); Use(c.Text.ToUpper()); c.Actor.Tell(1);";

    [Fact]
    public async Task A_machine_with_fields_gets_suggestions() =>
        Severities(await Snippet.Analyze(Handling(Mistakes))).ShouldBe([Info, Info, Info]);

    [Fact]
    public async Task The_project_property_raises_them() =>
        Severities(await Snippet.AnalyzeStrictly(Handling(Mistakes))).ShouldBe([Error, Warning, Warning]);

    [Fact]
    public async Task A_table_machine_gets_errors_and_warnings() =>
        Severities(await Snippet.Analyze(HandlingWithTables(Mistakes))).ShouldBe([Error, Warning, Warning]);

    [Fact]
    public async Task A_lost_change_is_only_a_warning_in_a_deterministic_machine() =>
        Severities(await Snippet.Analyze(HandlingWithTables("var a = _main.Value; a.Balance++; _feed.Publish(a);")))
            .ShouldBe([Warning]);

    [Fact]
    public async Task Shared_code_has_the_severity_of_its_strictest_handler() =>
        Severities(await Snippet.Analyze(WithFields(
            "Command<Do>(c => Now()); Command((Typed c) => Now());", "long Now() => DateTime.Now.Ticks;")))
        .ShouldBe([Error]);

    [Fact]
    public async Task One_of_several_implementations_gets_a_warning() =>
        Severities(await Snippet.Analyze(HandlingWithTables("Use(_ids.Next());", """
            readonly Ids _ids = new();
            class Ids { public virtual Guid Next() => default; }
            class RandomIds : Ids { public override Guid Next() => Guid.NewGuid(); }
            """))).ShouldBe([Warning]);

    [Fact]
    public Task An_error_can_be_suppressed() => Snippet.ShouldReport("AKR001", HandlingWithTables("""

        #pragma warning disable AKR001
        Use(DateTime.Today);
        #pragma warning restore AKR001
        Use([|DateTime.Now|]);
        """));

    [Fact]
    public void The_manual_lists_every_rule_with_its_severity() =>
        Regex.Matches(RepositoryRoot.Read("docs/analyzer.md"), @"^\| (AKR\d+) \| (\w+)", RegexOptions.Multiline)
            .Select(row => (row.Groups[1].Value, row.Groups[2].Value)).Order()
            .ShouldBe(new StateMachineAnalyzer().SupportedDiagnostics
                .Select(rule => (rule.Id, rule.DefaultSeverity.ToString().ToLowerInvariant())));

    static IEnumerable<DiagnosticSeverity> Severities(IEnumerable<Diagnostic> found) => found.Select(d => d.Severity);
}

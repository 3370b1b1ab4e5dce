using System.Text.RegularExpressions;
using static AkkaRaft.Analyzers.Tests.Machines;
using static Microsoft.CodeAnalysis.DiagnosticSeverity;

namespace AkkaRaft.Analyzers.Tests;

public sealed class SeverityTests
{
    const string Mistakes = "Use(DateTime.Now); Use(c.Text.ToUpper()); c.Actor.Tell(1);";

    [Fact]
    public async Task A_machine_with_fields_gets_errors_and_warnings() =>
        Severities(await Snippet.Analyze(Handling(Mistakes))).ShouldBe([Error, Warning, Warning]);

    [Fact]
    public async Task A_table_machine_gets_errors_and_warnings() =>
        Severities(await Snippet.Analyze(HandlingWithTables(Mistakes))).ShouldBe([Error, Warning, Warning]);

    [Fact]
    public async Task A_lost_change_is_an_error_in_a_deterministic_machine_too() =>
        Severities(await Snippet.Analyze(HandlingWithTables("var a = _main.Value; a.Balance++; _feed.Publish(a);")))
            .ShouldBe([Error]);

    [Fact]
    public async Task Shared_code_has_the_severity_of_its_strictest_handler() =>
        Severities(await Snippet.Analyze(WithFields(
            "Query<Ask>(q => Start()); Command<Do>(c => Start());", "int Start() => Task.Run(() => 1).Id;")))
        .ShouldBe([Error]);

    [Theory]
    [InlineData("Command<Do>(c => { _sums[c.Text] = ++_last; });", Error)]
    [InlineData("Command<Do>(c => { _last++; }); Query<Ask>(q => _last);", Error)]
    [InlineData("Command<Do>(c => { _seen[c.Text] = 1; }); Query<Ask>(q => _seen.Count);", Error)]
    [InlineData("var next = 0; Command<Do>(c => ++next);", Error)]
    [InlineData("Command<Do>(c => { _last++; Console.WriteLine(_last); });", Warning)]
    [InlineData("Command<Do>(c => { _stats.Balance++; Use(_stats.Id); });", Warning)]
    [InlineData("Command<Do>(c => { _name ??= Environment.MachineName; return _name; });", Warning)]
    [InlineData("Command<Do>(c => { if (!_seen.TryGetValue(c.Text, out var n)) _seen[c.Text] = n = 1; });", Warning)]
    [InlineData("Command<Do>(c => { _text.Append(c.Text); return _text.ToString(); });", Warning)]
    public async Task A_changed_field_is_an_error_if_a_handler_depends_on_it(string code, DiagnosticSeverity severity)
    {
        var found = await Snippet.Analyze(Transactional(code, """
            int _last;
            string? _name;
            readonly Account _stats = new();
            readonly Dictionary<string, int> _seen = [];
            readonly StringBuilder _text = new();
            """));

        found.Select(diagnostic => (diagnostic.Id, diagnostic.Severity)).ShouldBe([("AKR009", severity)]);
    }

    [Theory]
    [InlineData("if (_name is null) _name = k; return _name;", Warning)]
    [InlineData("if (_name == null) { _name = k; } return _name;", Warning)]
    [InlineData("if (_name is not null) return _name; return _name = k;", Warning)]
    [InlineData("return _name ?? (_name = k);", Warning)]
    [InlineData("if (!_seen.ContainsKey(k)) _seen[k] = k.Length; return _seen[k];", Warning)]
    [InlineData("if (_seen.TryGetValue(k, out var n)) return n; return _seen[k] = k.Length;", Warning)]
    [InlineData("return _seen.TryGetValue(k, out var n) ? n : _seen[k] = k.Length;", Warning)]
    [InlineData("_list.Clear(); _list.Add(1); return _list.Count;", Warning)]
    [InlineData("_list.Clear(); _list.Add(1); return Total();", Warning)]
    [InlineData("if (!_seen.ContainsKey(k)) _seen[k] = 0; return ++_seen[k];", Error)]
    [InlineData("if (!_seen.ContainsKey(k)) _seen[k] = _seen.Count; return _seen[k];", Error)]
    [InlineData("if (!_seen.TryGetValue(k, out var n)) _seen[k] = 1; else _seen[k] = n + 1; return n;", Error)]
    [InlineData("if (_seen.ContainsKey(k)) return false; _seen[k] = 1; return true;", Error)]
    [InlineData("if (_name is null) _last++; return _last;", Error)]
    [InlineData("_list.Add(1); if (_list.Count > 9) _list.Clear(); return _list.Count;", Error)]
    [InlineData("var total = Total(); _list.Clear(); _list.Add(1); return total;", Error)]
    public async Task A_memoized_value_or_a_scratch_list_is_no_error(string body, DiagnosticSeverity severity)
    {
        var found = await Snippet.Analyze(Transactional("Command<Do>(c => Run(c.Text));", $$"""
            int _last;
            string? _name;
            readonly Dictionary<string, int> _seen = [];
            readonly List<int> _list = [];
            int Total() => _list.Sum();
            object Run(string k) { {{body}} }
            """));

        found.Where(diagnostic => diagnostic.Id == "AKR009").Max(diagnostic => diagnostic.Severity).ShouldBe(severity);
    }

    [Theory]
    [InlineData("Command<Do>(c => _cache.GetOrCreate(c.Text, _ => c.Text.Length));", "AKR014", Warning)]
    [InlineData("Command<Do>(c => _cache.GetOrCreate(c.Text, _ => _sums[c.Text]));", "AKR014", Error)]
    [InlineData("Command<Do>(c => _cache.Get<int>(c.Text));", "AKR014", Error)]
    [InlineData("Query<Ask>(q => _last = 1); Command<Do>(c => _last);", "AKR014", Error)]
    [InlineData("Command<Do>(c => Become(_ => { }));", "AKR017", Error)]
    [InlineData("Command<Do>(c => { var n = _sums[c.Text]; _sums[c.Text]--; _sums[c.Text] = n + 1; });", "AKR013",
        Error)]
    public async Task What_surely_gives_wrong_data_is_an_error(string code, string rule, DiagnosticSeverity severity)
    {
        var found = await Snippet.Analyze(WithTables(code, "int _last; readonly IMemoryCache _cache = null!;"));

        found.Select(diagnostic => (diagnostic.Id, diagnostic.Severity)).ShouldBe([(rule, severity)]);
    }

    [Theory]
    [InlineData("Command<Do>(c => _cache.GetOrCreate(c.Text, _ => _sums[c.Text]));", Error)]
    [InlineData("Query<Ask>(q => _last = _sums.Count); Command<Do>(c => _last);", Error)]
    [InlineData("Command<Do>(c => _cache.Get<Account>(c.Text));", Warning)]
    public async Task Cached_rows_are_an_error_if_they_come_from_a_table(string code, DiagnosticSeverity severity) =>
        Severities(await Snippet.Analyze(Transactional(code, "int _last; readonly IMemoryCache _cache = null!;")))
            .ShouldBe([severity]);

    [Theory, InlineData("public string Full => field ??= Id;"), InlineData("public Account? Customer { get; set; }")]
    public async Task A_stale_member_is_an_error(string member) => Severities(await Snippet.Analyze($$"""
        {{Transactional("""Table("rows", (Row row) => row.Id); Table("customers", (Account one) => one.Id);""")}}
        public sealed class Row { public string Id { get; set; } = ""; {{member}} }
        """)).ShouldBe([Error]);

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

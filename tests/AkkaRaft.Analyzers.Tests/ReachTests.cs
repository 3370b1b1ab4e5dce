using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>Which code counts as part of a handler.</summary>
public sealed class ReachTests
{
    [Theory]
    [InlineData("Command<Do>(Handle);", "void Handle(Do c) => Use([|DateTime.Now|]);")]
    [InlineData("Command<Do>(Local); void Local(Do c) => Use([|DateTime.Now|]);")]
    [InlineData("Command<Do>(delegate(Do c) { Use([|DateTime.Now|]); });")]
    [InlineData("Version(2, () => Use([|DateTime.Now|])); Version(3); Command<Do>(c => [|DateTime.Now|], since: 2);")]
    [InlineData("Outbox<Do>(onFailure: (m, error) => Use([|DateTime.Now|])); Outbox<string>();")]
    [InlineData("Func<Do, object?> handler = c => [|DateTime.Now|]; Command(handler);")]
    [InlineData("Command<Do>(c => _now());", "readonly Func<DateTime> _now = () => [|DateTime.Now|];")]
    [InlineData("On<Do>(c => Use([|DateTime.Now|]));",
        "void On<T>(Action<T> handler) where T : notnull => Command<T>(c => { handler(c); });")]
    [InlineData("Command<Do>(Counted<Do>(c => [|DateTime.Now|]));",
        "static Func<T, object?> Counted<T>(Func<T, object?> inner) => c => inner(c);")]
    public Task Every_form_of_a_handler(string constructor, string members = "") =>
        Snippet.ShouldReport("AKR001", WithFields(constructor, members));

    [Theory]
    [InlineData("A(3);", "void A(int n) { if (n > 0) B(n); } void B(int n) { A(n - 1); Use([|DateTime.Now|]); }")]
    [InlineData("Use(Now);", "DateTime Now => [|DateTime.Now|];")]
    [InlineData("Now = default;", "DateTime Now { get => DateTime.Today; set => Use([|DateTime.Now|]); }")]
    [InlineData("Use(new Row());", "class Row { public Row() => Use([|DateTime.Now|]); }")]
    [InlineData("Use(new Row(1));", "record Row(int Id) { public DateTime At { get; } = [|DateTime.Now|]; }")]
    [InlineData("Use(new Row());", "class Row : Base; class Base { DateTime _at = [|DateTime.Now|]; }")]
    [InlineData("Use(new Row(1));", "class Row(int id) : Base; class Base { DateTime _at = [|DateTime.Now|]; }")]
    [InlineData("Use(new Box<int>().Stamp(1));", "class Box<T> { public object Stamp<U>(U u) => [|DateTime.Now|]; }")]
    [InlineData("Use(new[] { 1 }.Select(Stamp));", "static DateTime Stamp(int n) => [|DateTime.Now|];")]
    [InlineData("Use(_clock.Now);", """
        readonly IClock _clock = null!;
        interface IClock { DateTime Now { get; } }
        class Real : IClock { public DateTime Now => [|DateTime.Now|]; }
        """)]
    [InlineData("Use(_started);", "readonly DateTime _started = [|DateTime.Now|], _unused = DateTime.Today;")]
    [InlineData("Run(() => 1);", """
        static void Run(Func<object> work) => Use(work());
        protected override void PreStart() => Run(() => DateTime.Now);
        """)]
    public Task What_a_handler_calls_or_reads(string body, string members) =>
        Snippet.ShouldReport("AKR001", Handling(body, members));

    [Fact]
    public Task What_the_caller_puts_into_a_command_is_equal_on_all_replicas() => Snippet.ShouldReport("",
        WithFields("Command<Open>(c => c.Id);", "public record Open { public Guid Id { get; } = Guid.NewGuid(); }"));

    [Fact]
    public async Task A_helper_in_another_file_is_reported_there_once()
    {
        var found = await Snippet.Analyze(
            WithFields("Command<Do>(c => c.Text.Stamped()); Command<Ask>(c => c.Text.Stamped());"),
            "static class Texts { public static string Stamped(this string text) => text + Guid.NewGuid(); }");

        found.ShouldHaveSingleItem().Location.SourceTree!.FilePath.ShouldBe("1.cs");
        found[0].GetMessage(CultureInfo.InvariantCulture).ShouldStartWith("'Guid.NewGuid()' in the handler of Do ");
    }

    [Fact, Slow]
    public async Task Code_that_is_being_typed_does_not_crash_the_analyzer()
    {
        var source = WithTables("""
            Command((Typed c) => { var a = _accounts[$"{c.Number:N}"]; a.Notes.Add("" + 1.5); return new Random(); });
            Command<Do>(c => { foreach (var (k, v) in _map.Where(p => p.Value > 0)) _map[k.ToUpper()] += v; });
            Query<Ask>(q => _total.Value = q.Text.Split().OrderBy(t => t).First()?.Length ?? 0);
            """, "Dictionary<string, int> _map = [];");

        for (var at = source.IndexOf("Command(", StringComparison.Ordinal); source[at..].Contains("?? 0"); at += 7)
            await Snippet.AnalyzeBroken(source.Remove(at, 5));
    }

    [Fact, Slow]
    public async Task Nor_does_a_transactional_machine_that_is_being_typed()
    {
        var source = Transactional("""
            Command((Do c) => { var w = _wallets[c.Text]; _wallets.Update("", x => x); _wallets[w.Id] = w with { }; });
            Command((Ask c) => { var a = _main.Value; a.Balance++; _sums.Remove(""); _mail.Send(new(a)); }, since: 2);
            Query<Ask>(q => (_last = _cache.GetOrCreate(q, _ => _total.Value)) + _last ?? 0);
            """, "IMemoryCache _cache = null!; long? _last;");

        for (var at = source.IndexOf("Command(", StringComparison.Ordinal); source[at..].Contains("?? 0"); at += 7)
            await Snippet.AnalyzeBroken(source.Remove(at, 5));
    }
}

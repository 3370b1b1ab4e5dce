using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>Selectors, steps and stored members that would give wrong data later.</summary>
public sealed class DeploymentTests
{
    const string Tracked = """Table("customers", (Account account) => account.Id);""";

    [Theory]
    [InlineData("""_wallets.Index("open", one => one.Balance > [|DateTime.UtcNow|].Year);""")]
    [InlineData("""_wallets.UniqueIndex("open", one => IsOpen(one) ? one.Owner : null);""",
        "static bool IsOpen(Wallet one) => one.Balance > [|DateTimeOffset.Now|].Year;")]
    [InlineData("_wallets.ExpireAt(one => [|DateTimeOffset.UtcNow|].AddDays(one.Balance));")]
    [InlineData("_wallets.ExpireAt(one => DateTimeOffset.UnixEpoch.AddDays(one.Balance));")]
    public async Task A_selector_that_reads_the_clock_is_an_error(string constructor, string members = "")
    {
        var source = Transactional(constructor, members);

        await Snippet.ShouldReport("AKR001", source);

        (await Snippet.Analyze(Snippet.Unmarked(source)))
            .ShouldAllBe(found => found.Severity == DiagnosticSeverity.Error);
    }

    [Theory]
    [InlineData("[|Version(2, () => _sums.Clear())|];")]
    [InlineData("[|Version(2, upgrade: _sums.Clear)|]; Query<Ask>(q => MachineVersion);")]
    [InlineData("Version(2); Version(3, null);")]
    [InlineData("Migration(2, () => _total.Value = DateTime.UtcNow.Ticks);")]
    [InlineData("Version(2); Query<Ask>(q => _sums.Count, since: [|2|]); Command<Do>(c => { }, [|2|]);")]
    [InlineData("Version(2); LongQuery((Ask q) => _sums.Count, since: [|2|]); Command((Do c) => { }, since: 1);")]
    public Task A_transactional_machine_has_no_Version_step_and_no_handler_for_one_version(string constructor) =>
        Snippet.ShouldReport("AKR015", Transactional(constructor));

    [Fact]
    public Task A_machine_keeps_both_up_to_its_switch() => Snippet.ShouldReport("AKR015", """
        public sealed class Machine : TransactionalStateMachine
        {
            public Machine() : base(since: 2)
            {
                Version(2, () => { });
                [|Version(3, () => { })|];
                Command<int>(n => n, since: 2);
                Command<int>(n => n, since: [|3|]);
            }
        }
        """);

    [Fact]
    public async Task A_Version_step_is_an_error_that_shows_its_Migration()
    {
        var source = Transactional("Version(2, upgrade: () => _sums.Clear());");

        var error = (await Snippet.Analyze(source)).ShouldHaveSingleItem();

        error.Severity.ShouldBe(DiagnosticSeverity.Error);
        error.ToString().ShouldContain("Write Migration(2, step)");
        (await Snippet.Fixed(source))!.ShouldContain("Migration(2, () => _sums.Clear());");
    }

    [Theory]
    [InlineData("public string [|Full|] => field ??= Id;")]
    [InlineData("string? [|_full|]; public string Full => _full ??= Id;")]
    [InlineData("[field: NonSerialized] public string Full => field ??= Id;")]
    [InlineData("public List<string> Tags => field ??= [];")]
    [InlineData("string? _full; public string Full => _full ??= Id; public void Reset() => _full = null;")]
    [InlineData("public Account? [|Customer|] { get; set; }")]
    [InlineData("public List<Account> [|Customers|] { get; } = [];")]
    [InlineData("[field: NonSerialized] public Account? Customer { get; set; }")]
    [InlineData("[Stored] public Account? Customer { get; set; }")]
    [InlineData("[field: Stored] public string Full => field ??= Id;")]
    [InlineData("string? _full; [Stored] public string Full => _full ??= Id;")]
    [InlineData("public Sale? Last { get; set; } public sealed record Sale([Stored] Account Customer);")]
    [InlineData("public Row? Parent { get; set; }")]
    public Task A_stored_member_that_goes_stale(string member) => Snippet.ShouldReport("AKR016", $$"""
        {{Transactional("""Table("rows", (Row row) => row.Id);""" + Tracked)}}
        public sealed class Row { public string Id { get; set; } = ""; {{member}} }
        """);
}

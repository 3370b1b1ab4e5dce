using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>A transfer whose two keys may be equal.</summary>
public sealed class LostUpdateTests
{
    const string Helpers = """
        Account Load(string id) => _accounts[id];
        void Save(Account account) => _accounts[account.Id] = account;
        static void RequireDifferent(string a, string b) => ArgumentOutOfRangeException.ThrowIfEqual(a, b);

        record Move(string From, string To, int Amount);
        record Checked
        {
            public Checked(string from, string to) => (From, To) = from != to ? (from, to) : throw new Exception();
            public string From { get; }
            public string To { get; }
        }
        """;

    const string ReadBoth = "var from = _wallets[c.From]; var to = _wallets[c.To];";
    const string WriteFirst = "_wallets[c.From] = @from with { Balance = from.Balance - 1 };";
    const string WriteSecond = "_wallets[c.To] = to with { Balance = to.Balance + 1 };";
    const string ReportedSecond = "[|_wallets[c.To] = to with { Balance = to.Balance + 1 }|];";

    [Theory]
    [InlineData("""
        var from = _accounts[c.From];
        var to = _accounts[c.To];
        from.Balance -= c.Amount;
        to.Balance += c.Amount;
        _accounts[c.From] = from;
        [|_accounts[c.To] = to|];
        """)]
    [InlineData("""
        if (!_accounts.TryGetValue(c.From, out var from) || _accounts.GetValueOrDefault(c.To) is not { } to) return;
        from.Deposit(-1);
        to.Deposit(1);
        _accounts[to.Id] = to;
        [|_accounts[from.Id] = from|];
        """)]
    [InlineData("Account a = Load(c.From), b = Load(c.To); a.Balance--; b.Balance++; Save(a); [|Save(b)|];")]
    [InlineData("Account a = Load(c.To), b = Load(c.To); a.Balance--; b.Notes.Clear(); Save(a); [|Save(b)|];")]
    [InlineData("""
        var to = _accounts[c.To];
        _accounts.Update(c.From, from => { from.Balance--; return from; });
        to.Balance++;
        [|_accounts[c.To] = to|];
        """)]
    public async Task Mutable_rows_are_two_objects_only_in_a_deterministic_machine(string body)
    {
        await Snippet.ShouldReport("AKR013", WithTables(Moving(body), Helpers));
        await Snippet.ShouldReport("", Snippet.Unmarked(Transactional(Moving(body), Helpers)));
    }

    [Theory]
    [InlineData(ReadBoth + WriteFirst + ReportedSecond)]
    [InlineData(ReadBoth + "if (from.Balance < c.Amount || from.Owner != to.Owner) return;" + WriteFirst
        + ReportedSecond)]
    [InlineData(ReadBoth + "to = to with { Balance = 1 };" + WriteFirst + "[|_wallets[c.To] = to|];")]
    [InlineData("var to = _sums[c.To]; _sums[c.From] -= c.Amount; [|_sums[c.To] = to + c.Amount|];")]
    public Task Copies_lose_an_update_in_both_kinds(string body) => ShouldReportInBoth(Moving(body));

    [Theory]
    [InlineData("if (c.From == c.To) return;" + ReadBoth + WriteFirst + WriteSecond)]
    [InlineData("if (c.To.Equals(c.From, StringComparison.Ordinal)) return;" + ReadBoth + WriteFirst + WriteSecond)]
    [InlineData("if (StringComparer.Ordinal.Equals(c.To, c.From)) return;" + ReadBoth + WriteFirst + WriteSecond)]
    [InlineData("RequireDifferent(c.From, c.To);" + ReadBoth + WriteFirst + WriteSecond)]
    [InlineData(ReadBoth + "if (from.Id == to.Id) return;" + WriteFirst + WriteSecond)]
    [InlineData("var from = _wallets[c.From];" + WriteFirst + "var to = _wallets[c.To];" + WriteSecond)]
    [InlineData(ReadBoth + WriteFirst + "to = _wallets[c.To];" + WriteSecond)]
    [InlineData(ReadBoth + "if (c.Amount > 0) " + WriteFirst + " else " + WriteSecond)]
    [InlineData(ReadBoth + "if (c.Amount > 0) { " + WriteFirst + " return; } " + WriteSecond)]
    [InlineData(ReadBoth + "_wallets[c.From] = to; _wallets[c.To] = from;")]
    [InlineData("_sums[c.From] -= c.Amount; _sums[c.To] = _sums.GetValueOrDefault(c.To) + c.Amount;")]
    [InlineData("""var b = _sums["b"]; _sums["a"]--; _sums["b"] = b + 1;""")]
    [InlineData("""var b = _sums[$"in/{c.To}"]; _sums[$"out/{c.From}"]--; _sums[$"in/{c.To}"] = b + 1;""")]
    [InlineData("""var other = Other; var b = _sums[c.To]; other[c.From]--; _sums[c.To] = b + 1;""")]
    [InlineData("var b = _sums[c.To]; _sums[c.To] = b + 1; _sums[c.To] = b + 2;")]
    [InlineData("""
        var child = _wallets[c.From];
        var parent = _wallets[child.Owner];
        _wallets[c.From] = child with { Balance = 0 };
        _wallets[child.Owner] = parent with { Balance = parent.Balance + child.Balance };
        """)]
    public Task No_update_is_lost(string body) => ShouldReportInBoth(Moving(body));

    [Fact]
    public Task A_command_may_reject_equal_keys_itself() =>
        ShouldReportInBoth($"Command<Checked>(c => {{ {ReadBoth} {WriteFirst} {WriteSecond} }});");

    [Theory]
    [InlineData("", "[|_sums[w.Owner] = sum + 1|];")]
    [InlineData("Command<Wallet>(n => n.Id != n.Owner && _wallets.TryAdd(n.Id, n));", "_sums[w.Owner] = sum + 1;")]
    public Task Stored_keys_may_have_been_compared_by_another_handler(string storing, string write) =>
        ShouldReportInBoth(
            storing + Moving($"var w = _wallets[c.To]; var sum = _sums[w.Owner]; _sums[w.Id]--; {write}"));

    [Fact]
    public async Task It_is_a_warning()
    {
        var source = WithTables(Moving(ReadBoth + WriteFirst + WriteSecond), Helpers);

        (await Snippet.Analyze(source)).ShouldHaveSingleItem().Severity.ShouldBe(DiagnosticSeverity.Warning);
    }

    static string Moving(string body) => $"Command<Move>(c => {{ {body} }});";

    static async Task ShouldReportInBoth(string constructor)
    {
        const string Members = Helpers + "Table<string, int> Other { get; } = null!;";
        await Snippet.ShouldReport("AKR013", WithTables(constructor, Members));
        await Snippet.ShouldReport("AKR013", Transactional(constructor, Members));
    }
}

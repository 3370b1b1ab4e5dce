using static AkkaRaft.Analyzers.Tests.Machines;

namespace AkkaRaft.Analyzers.Tests;

public sealed class TableTests
{
    [Theory]
    [InlineData("[|_count|]++; [|_count|] += 2; ([|_count|], _) = (1, 2);", "int _count;")]
    [InlineData("[|Count|] = 1; Interlocked.Increment(ref [|s_next|]);", "int Count { get; set; } static int s_next;")]
    [InlineData("[|_list.Add(1)|]; [|_list[0]|] = 2; var alias = _list; [|alias.Clear()|];", "List<int> _list = [];")]
    [InlineData("[|_last.Balance|] = 1; [|_last.Deposit(1)|]; Use(_last.IsEmpty());", "Account _last = new();")]
    [InlineData("Count();", "int _count; void Count() => [|_count|]++;")]
    [InlineData("var n = 0; n++; var list = new List<int> { 1 }; list.Add(n); new Account { Balance = 1 }.Deposit(2);")]
    [InlineData("var copy = _defaults.ToList(); copy.Add(1); copy[0] = 2;", "readonly List<int> _defaults = [];")]
    [InlineData("Total++; _total.Value += 1;", "long Total { get => _total.Value; set => _total.Value = value; }")]
    [InlineData("Use(Sum(3));", "static int Sum(int n) { var s = 0; Action add = () => s += n--; add(); return s; }")]
    public Task State_in_fields(string body, string members = "") =>
        Snippet.ShouldReport("AKR009", HandlingWithTables(body, members));

    [Theory]
    [InlineData("var next = 0; Command<Do>(c => ++[|next|]);")]
    [InlineData("var seen = new HashSet<int>(); Command<Do>(c => [|seen.Add(c.Number)|]);")]
    [InlineData("var state = new State(); Command<Do>([|state.Put|]);",
        "class State { int _n; public void Put(Do c) => _n = c.Number; }")]
    [InlineData("var bank = new Bank(_accounts); Command<Do>(bank.Open); Command<Ask>(c => bank.Close(c.Text));", """
        class Bank(Table<string, Account> accounts)
        {
            public void Open(Do c) => accounts[c.Text] = new Account();
            public bool Close(string id) => accounts.Remove(id);
        }
        """)]
    [InlineData("var limit = 0; limit++; Command<Do>(c => c.Number < limit);")]
    public Task State_in_captured_variables(string constructor, string members = "") =>
        Snippet.ShouldReport("AKR009", WithTables(constructor, members));

    [Fact]
    public Task A_machine_that_moves_to_tables_still_has_fields() => Snippet.ShouldReport("", """
        public sealed class Counter : TableStateMachine
        {
            long _old;

            public Counter() : base(since: 2)
            {
                var total = Cell("total", 0L);
                Snapshot(() => _old, old => _old = old);
                Command((int amount) => _old += amount);
                Version(2, () => (total.Value, _old) = (_old, 0));
                Command((int amount) => total.Value += amount, since: 2);
            }
        }
        """);

    [Fact]
    public Task A_machine_with_fields_may_change_them() =>
        Snippet.ShouldReport("", Handling("_count++;", "int _count;"));

    [Theory]
    [InlineData("[|_accounts[c.Text].Balance|] += 1; [|_main.Value.Notes.Add(c.Text)|];")]
    [InlineData("var a = _accounts[c.Text]; [|a.Balance|] = 1; return a;")]
    [InlineData("if (_accounts.TryGetValue(c.Text, out var a)) [|a.Deposit(1)|];")]
    [InlineData("if (_accounts.GetValueOrDefault(c.Text) is { } a) [|a.Balance|]++;")]
    [InlineData("var a = _accounts.GetValueOrDefault(c.Text) ?? new(); _accounts[c.Text] = a; [|a.Balance|]++;")]
    [InlineData("_accounts.GetValueOrDefault(c.Text)?[|.Deposit(1)|];")]
    [InlineData("foreach (var row in _accounts.Matching(c.Text).Reverse().Page(9).Rows) [|row.Value.Balance|] = 0;")]
    [InlineData("foreach (var (_, a) in _accounts) [|a.Balance|] = 0;")]
    [InlineData("foreach (var a in _accounts.Values.Where(x => x.Balance > 0).ToList()) [|a.Balance|] = 0;")]
    [InlineData("""
        Account from = _accounts["a"], to = _accounts["b"];
        [|from.Balance|]--;
        to.Balance++;
        _accounts["b"] = to;
        """)]
    [InlineData("var a = _accounts[c.Text]; [|a.Balance|]++; _total.Value += a.Balance;")]
    [InlineData("[|Load(c.Text).Balance|]++;", "Account Load(string id) => _accounts[id];")]
    [InlineData("[|Credit(_accounts[c.Text])|];", "static void Credit(Account a) => a.Balance++;")]
    [InlineData("var a = _accounts[c.Text]; [|a.Balance|]++; _feed.Publish(a); _mail.Send(new(a));")]
    [InlineData("var a = _accounts[c.Text]; [|a.Balance|]++; var e = new Changed(a); After(default, c.Text, e);")]
    [InlineData("var a = _accounts[c.Text]; [|a.Balance|]++; _feed.Publish(new { Row = a }); return new Changed(a);")]
    [InlineData("var a = _accounts[c.Text]; [|a.Balance|]++; Emit(a);", "void Emit(Account a) => _feed.Publish(a);")]
    [InlineData("var w = [|_wallets[c.Text] with { Balance = 1 }|]; _feed.Publish(w);")]
    [InlineData("var a = _accounts[c.Text]; [|a.Balance|]--; if (a.IsEmpty()) _accounts.Remove(c.Text); return a;")]
    [InlineData("""var a = _accounts[c.Text]; [|a.Balance|]--; _accounts.Remove("b"); _feed.Publish(a);""")]
    public async Task A_change_is_lost(string body, string members = "")
    {
        await Snippet.ShouldReport("AKR010", HandlingWithTables(body, members));
        await Snippet.ShouldReport("AKR010", InTransaction(body, members));
    }

    [Theory]
    [InlineData("var a = _accounts[c.Text]; a.Balance++; a.Notes.Add(c.Text); _accounts[c.Text] = a;")]
    [InlineData("var a = _main.Value; var notes = a.Notes; notes.Clear(); _main.Value = a;")]
    [InlineData("_accounts.Update(c.Text, a => { a.Balance++; return a; });")]
    [InlineData("foreach (var p in _accounts.From(c.Text)) { p.Value.Balance = 0; _accounts[p.Key] = p.Value; }")]
    [InlineData("var a = _accounts[c.Text]; a.Balance++; Save(a);", "void Save(Account a) => _accounts[a.Id] = a;")]
    [InlineData("Credit(_accounts[c.Text]);", "void Credit(Account a) { a.Balance++; _accounts[a.Id] = a; }")]
    [InlineData("_main.Value = Up(_main.Value);", "static Account Up(Account a) { a.Balance++; return a; }")]
    [InlineData("_main.Value = Next();", "Account Next() { var a = _main.Value; a.Balance++; return a; }")]
    [InlineData("var all = _accounts.Values.ToList(); all.Reverse(); all.Add(new()); Use(all.Count);")]
    [InlineData("var n = _total.Value; n++; Use(_accounts[c.Text].IsEmpty());")]
    [InlineData("var a = _accounts[c.Text]; a.Balance++; _feed.Publish(a); _accounts[c.Text] = a;")]
    [InlineData("var a = _accounts[c.Text]; a.Balance = 0; _accounts.Remove(c.Text); _feed.Publish(a);")]
    [InlineData("var a = _main.Value; a.Balance++; var b = a.Balance; _main.Value = new() { Balance = b };")]
    [InlineData("var a = _main.Value; a.Balance++; Put(_main, a);", "void Put<T>(Cell<T> to, T v) => to.Value = v;")]
    [InlineData("var a = _main.Value; a.Balance++; var e = new Changed(a); Save(e);",
        "void Save(Changed e) => _main.Value = e.Account;")]
    [InlineData("var a = _main.Value; a.Balance++; var e = new Changed(a); Save(e.Account);",
        "void Save(Account a) => _main.Value = a;")]
    [InlineData("var w = _wallets[c.Text] with { Balance = 1 }; _wallets[w.Id] = w; return w with { Owner = c.Text };")]
    [InlineData("""Old["a"] = _wallets["a"] with { Balance = 0 };""", "Table<object, object> Old => null!;")]
    [InlineData("if (!_accounts.Remove(c.Text, out var a)) return null; a.Notes.Add(c.Text); return a;")]
    [InlineData("var a = _main.Value; a.Balance++; new Saver(a).To(_main);",
        "record Saver(Account Row) { public void To(Cell<Account> cell) => cell.Value = Row; }")]
    [InlineData("var all = _accounts.Values.ToList(); foreach (var a in all) a.Balance++; all.ForEach(Save);",
        "void Save(Account a) => _accounts[a.Id] = a;")]
    [InlineData("var page = _accounts.Page(9); foreach (var row in page.Rows) row.Value.Balance++; Use(page.Rows);")]
    public async Task A_change_is_stored(string body, string members = "")
    {
        await Snippet.ShouldReport("", HandlingWithTables(body, members));
        await Snippet.ShouldReport("", InTransaction(body, members));
    }

    [Theory]
    [InlineData("Query<Ask>(q => [|_accounts.Remove(q.Text)|]);")]
    [InlineData("Query<Ask>(q => { [|_accounts[q.Text]|] = new(); return [|_total.Value|]++; });")]
    [InlineData("Query<Ask>(q => Touch()); Command<Do>(c => Touch());", "long Touch() => [|_total.Value|] += 1;")]
    [InlineData("", "protected override void OnMessage(object message) => [|_accounts.Clear()|];")]
    [InlineData("Query<Ask>(q => { var a = _accounts[q.Text]; a.Notes.Clear(); return a.Balance + _total.Value; });")]
    public Task Only_commands_write(string constructor, string members = "") =>
        Snippet.ShouldReport("AKR011", WithTables(constructor, members));
}

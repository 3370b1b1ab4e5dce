using static AkkaRaft.Analyzers.Tests.Machines;
using static Microsoft.CodeAnalysis.DiagnosticSeverity;

namespace AkkaRaft.Analyzers.Tests;

/// <summary>Which rules apply to a machine whose handlers run on the leader.</summary>
public sealed class TransactionalTests
{
    const string Http = "readonly System.Net.Http.HttpClient _http = new();";

    [Theory]
    [InlineData("Use(DateTime.Now); Use(Clock.GetUtcNow()); Use(Stopwatch.GetTimestamp());")]
    [InlineData("Use(Guid.NewGuid()); Use(Random.Shared.Next()); Use(_random.Next());", "Random _random = new();")]
    [InlineData("Use(c.Text.GetHashCode()); Use(c.Text.ToUpper()); Use(c.Text.ToHashSet().First());")]
    [InlineData("Use(Environment.MachineName); Use(Environment.GetEnvironmentVariable(c.Text));")]
    [InlineData("Use(File.ReadAllText(c.Text)); Use(new FileInfo(c.Text).CreationTime); Use(File.Exists(c.Text));")]
    [InlineData("Use(_options.Value); Use(_settings[c.Text]);",
        "IOptions<Account> _options = null!; Microsoft.Extensions.Configuration.IConfiguration _settings = null!;")]
    [InlineData("Use(_file);", """readonly object _file = File.Create("a");""")]
    [InlineData("Use(_http.BaseAddress); Console.WriteLine(c); Context.GetLogger().Info(c.Text);", Http)]
    [InlineData("Use(Send(c).ResultNow());", "async ValueTask<int> Send(object command) => await Task.FromResult(1);")]
    [InlineData("Send(c).ResultNow();", "Task<int> Send(object command) => Task.FromResult(1);")]
    public Task A_handler_need_not_be_deterministic(string body, string members = "") =>
        Snippet.ShouldReport("", InTransaction(body, members));

    [Theory]
    [InlineData("File.AppendAllText(c.Text, c.Text);", "AKR003", Error)]
    [InlineData("Use(new StreamWriter(c.Text));", "AKR003", Error)]
    [InlineData("Process.Start(c.Text);", "AKR003", Error)]
    [InlineData("_http.PostAsync(c.Text, null);", "AKR003", Error)]
    [InlineData("((System.Data.IDbCommand)null!).ExecuteNonQuery();", "AKR003", Error)]
    [InlineData("((System.Data.IDbCommand)null!).ExecuteScalar();", "AKR003", Warning)]
    [InlineData("c.Actor.Tell(1);", "AKR003", Warning)]
    [InlineData("Context.System.EventStream.Publish(c);", "AKR003", Warning)]
    [InlineData("Use(_http.GetStringAsync(c.Text));", "AKR004", Error)]
    [InlineData("Use(File.ReadAllTextAsync(c.Text));", "AKR004", Error)]
    [InlineData("Task.Run(() => 1);", "AKR004", Error)]
    [InlineData("Task.Run(() => 1).ResultNow();", "AKR004", Error)]
    [InlineData("_count++;", "AKR009", Warning)]
    [InlineData("_accounts[c.Text].Balance++;", "AKR010", Error)]
    [InlineData("var a = _accounts[c.Text]; a.Balance++; _feed.Publish(a);", "AKR010", Error)]
    [InlineData("var a = _accounts[c.Text]; a.Balance++; _mail.Send(new Changed(a));", "AKR010", Error)]
    [InlineData("var a = _accounts[c.Text]; a.Balance++; Save(a.Id, a.Balance);", "AKR010", Warning)]
    [InlineData("var a = _accounts[c.Text]; a = Clone(a); a.Balance++; _feed.Publish(a);", "AKR010", Warning)]
    [InlineData("return _wallets[c.Text] with { Balance = 1 };", "AKR010", Warning)]
    public async Task What_is_still_wrong(string body, string rule, DiagnosticSeverity severity)
    {
        var found = await Snippet.Analyze(InTransaction(body, Http + """
            int _count;
            void Save(string id, int balance) => _accounts[id] = new Account { Balance = balance };
            static Account Clone(Account a) => new() { Balance = a.Balance };
            """));

        found.Select(diagnostic => (diagnostic.Id, diagnostic.Severity)).ShouldBe([(rule, severity)]);
        found[0].GetMessage(CultureInfo.InvariantCulture).ShouldNotContain("replica");
    }

    [Theory]
    [InlineData("_accounts[c.Text].Balance++; _accounts[c.Text] = _accounts[c.Text];")]
    [InlineData("_main.Value.Notes.Clear(); _main.Value = _main.Value;")]
    [InlineData("_accounts[c.Text].Balance++; _accounts.Update(c.Text, a => a);")]
    [InlineData("""[|_accounts[c.Text].Balance|]++; _accounts["b"] = _accounts["b"];""")]
    [InlineData("var a = _accounts[c.Text]; a.Balance--; if (a.Balance < 0) return; _accounts[c.Text] = a;")]
    public Task A_key_gives_one_object(string body) => Snippet.ShouldReport("AKR010", InTransaction(body));

    [Theory]
    [InlineData("var a = _accounts.Select(row => row.Value).First(); [|a.Balance|]++; return a;")]
    [InlineData("foreach (var a in _accounts.Select(row => row.Value).Where(a => a.Balance > 0)) [|a.Balance|]++;")]
    [InlineData("foreach (var a in _accounts.Select(row => row.Value).ToList()) { a.Balance++; _accounts[a.Id] = a; }")]
    [InlineData("var a = _accounts.Select(row => new Account { Id = row.Key }).First(); a.Balance++; return a;")]
    [InlineData("var a = new Account(); _accounts.Add(c.Text, a); [|a.Balance|] = 5; return a;")]
    [InlineData("var a = new Account(); _accounts[c.Text] = a; if (c.Text == a.Id) [|a.Balance|]++;")]
    [InlineData("var a = new Account(); _accounts[c.Text] = a; a.Balance++; _accounts[a.Id] = a;")]
    [InlineData("var a = new Account(); foreach (var id in c.Text.Split()) { _accounts[id] = a; a.Balance++; }")]
    [InlineData("var a = new Account(); if (c.Text == a.Id) _accounts[c.Text] = a; else a.Balance++;")]
    public Task Rows_are_followed_through_projections_and_past_their_write(string body) =>
        Snippet.ShouldReport("AKR010", InTransaction(body));

    [Theory]
    [InlineData("return Credit(c.Text);", false)]
    [InlineData("Credit(c.Text);", false)]
    [InlineData("return c.Text switch { null => null, _ => Credit(c.Text) };", false)]
    [InlineData("_accounts[c.Text] = Credit(c.Text);", true)]
    [InlineData("var a = c.Text is null ? new Account() : Credit(c.Text); _accounts[a.Id] = a;", true)]
    public Task A_row_that_a_helper_changes_and_returns_is_followed_to_its_caller(string body, bool isStored) =>
        Snippet.ShouldReport("AKR010", InTransaction(body, $$"""
            Account Credit(string id)
            {
                var a = _accounts[id];
                {{(isStored ? "a.Balance" : "[|a.Balance|]")}}++;
                return a;
            }
            """));

    [Fact]
    public Task An_injected_service_may_change_itself_to_answer() => Snippet.ShouldReport("AKR009", """
        public sealed class Ids
        {
            int _last;
            public int Next() => ++_last;
            public void Skip() => _last++;
        }

        public sealed class Machine : TransactionalStateMachine
        {
            readonly Ids _injected, _own = new();

            public Machine(Ids ids)
            {
                _injected = ids;
                Command((int n) => ids.Next() + _injected.Next() + [|_own.Next()|]);
                Command((long n) => [|ids.Skip()|]);
            }
        }
        """);

    [Fact]
    public Task A_migration_may_read_the_clock() => Snippet.ShouldReport("AKR001", Transactional("""
        Command<Do>(c => (Shared(), DateTime.UtcNow));
        Outbox<Do>(onFailure: (message, error) => Use(DateTime.UtcNow));
        Migration(2, () => Use((Shared(), MachineVersion)));
        """, "static DateTime Shared() => DateTime.Now;"));

    [Theory]
    [InlineData("TransactionalStateMachine", "since: 3")]
    [InlineData("TransactionalStateMachine", "3, tablesSince: 2")]
    [InlineData("TransactionalStateMachine", "Switch")]
    [InlineData("Middle", "3")]
    [InlineData("Fixed", "")]
    public Task Handlers_that_can_run_before_the_switch_stay_deterministic(string baseClass, string arguments) =>
        Snippet.ShouldReport("AKR001", $$"""
            public abstract class Middle(int version) : TransactionalStateMachine(version);
            public abstract class Fixed() : TransactionalStateMachine(since: 3);
            public sealed class Other() : Middle(9);

            public sealed class Machine : {{baseClass}}
            {
                static readonly int Switch = 3;

                public Machine() : base({{arguments}})
                {
                    Outbox<string>(onFailure: (message, error) => _ = [|DateTime.Now|]);
                    Command<int>(n => [|DateTime.Today|]);
                    Command<int>(n => [|DateTimeOffset.Now|], since: 2);
                    Command<int>(n => DateTime.UtcNow, since: Switch);
                    Version(2, () => _ = [|DateTime.Now|]);
                    Version(Switch, () => _ = [|DateTime.Now|]);
                    Migration(4, () => _ = DateTime.Now);
                }
            }
            """);

    [Theory]
    [InlineData("TableStateMachine", "Command<int>(n => DateTime.Now);", "TransactionalStateMachine")]
    [InlineData("TableStateMachine", "Version(2, () => _ = DateTime.Now);", "A Version step")]
    [InlineData("TransactionalStateMachine", "Command<int>(n => DateTime.Now);", "base(since:")]
    public async Task A_message_says_which_handlers_must_be_deterministic(string baseClass, string line, string advice)
    {
        var found = await Snippet.Analyze($$"""class M : {{baseClass}} { M() : base(since: 2) { {{line}} } }""");

        found.ShouldHaveSingleItem().GetMessage(CultureInfo.InvariantCulture).ShouldContain(advice);
    }
}

using System.Text.RegularExpressions;

namespace AkkaRaft.Tests.Groups.Queried;

public sealed record Transfer(int From, int To, decimal Amount);

/// <summary>The real <c>akkaraft sql</c>, as a process.</summary>
[Slow]
public sealed class SqlToolTests(SqlShopBackup shop) : IClassFixture<SqlShopBackup>
{
    const int Accounts = 5001;

    [FactWith(Needs.Shell)]
    public async Task The_examples_of_the_manual_work()
    {
        var page = new ManualPage("docs/sql.md");
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        var folder = cluster.FileNamed("");
        var client = await cluster.StartAll<SqlShop>();
        await client.Propose(new Fill());
        await client.Backup(cluster.FileNamed("orders.backup"));

        var first = await Bash.Succeeds(folder, page["first"].Replace(" sql", $" sql {OptionsFor(cluster)}"));
        await cluster.Stop(1);
        var sources = await Bash.Succeeds(folder, page["sources"].Replace("/var/lib/orders/raft", "1"));

        WithoutIndex(first).ShouldContain(WithoutIndex(page.Blocks.First(block => block.Language == "text").Text));
        (await File.ReadAllLinesAsync(cluster.FileNamed("orders.csv"))).Length.ShouldBe(3);
        Regex.Count(sources, """^\{"orders":4\}$""", RegexOptions.Multiline).ShouldBe(2, sources);
        sources.ShouldContain("14 tables at index");
        foreach (var query in page["queries"].Split(";\n", StringSplitOptions.RemoveEmptyEntries))
            (await SqlShopBackup.Ask(shop.File, query)).Lines.Length.ShouldBeGreaterThan(1, query);

        static string WithoutIndex(string text) => Regex.Replace(text, @"index \d+|(?m)^(asking|node) .*\n", "");
    }

    [FactWith(Needs.Shell)]
    public async Task The_sum_of_all_accounts_is_exact_during_transfers()
    {
        await using var cluster = new LocalCluster(3, more: SqlShopBackup.Patient + "akka.raft.table-store = disk");
        var client = await cluster.StartAll<Bank>();
        await client.Propose(new Fill());
        using var end = new CancellationTokenSource();
        var transfers = Task.WhenAll(Enumerable.Range(0, 4).Select(async seed =>
        {
            var random = new Random(seed);
            while (!end.IsCancellationRequested)
            {
                var (from, to) = (random.Next(Accounts), random.Next(Accounts));
                await client.Propose(new Transfer(from, to, random.Next(999) / 100m));
            }
        }));
        await client.Propose(new Transfer(0, 1, 0.01m));

        var output = await Bash.Succeeds(cluster.FileNamed(""), $"akkaraft sql --csv {OptionsFor(cluster)} "
            + "'select count(*), sum(Amount), min(Amount) < max(Amount) from accounts'");
        await end.CancelAsync();
        await transfers;

        output.ShouldContain($"\n{Accounts},{Accounts * Bank.Opening},1\n");
        await client.Backup(cluster.FileNamed("backup"), new RaftBackupOptions { From = new NodeId("2") });
        await cluster.Stop(2);
        (await SqlShopBackup.Ask(cluster.FileNamed("2"), "select sum(Amount) from accounts")).Lines[1]
            .ShouldBe($"{Accounts * Bank.Opening}");
    }

    [FactWith(Needs.Shell | Needs.Linux)]
    public async Task A_killed_query_leaves_no_file_behind()
    {
        await using var cluster = new LocalCluster(1, more: SqlShopBackup.Patient);
        await (await cluster.StartAll<SqlShop>()).Propose(new Fill());
        var temporary = Directory.CreateDirectory(cluster.FileNamed("tmp"));

        // The endless query is killed once it reports its progress.
        var output = await Bash.Succeeds(cluster.FileNamed(""), $"""
            mkfifo errors
            TMPDIR=$PWD/tmp DOTNET_EnableDiagnostics=0 dotnet '{AppContext.BaseDirectory}AkkaRaft.Tool.dll' sql \
              {OptionsFor(cluster)} 2> errors \
              'with recursive n(i) as (select 1 union all select i + 1 from n) select sum(Total) from n, orders' &
            exec 3< errors
            grep -m 1 'running the query' <&3
            ls -l /proc/$!/fd
            kill -KILL $!
            wait $! || true
            """);

        output.ShouldMatch(@"/tmp/akkaraft-sql-\w+ \(deleted\)");
        temporary.GetFileSystemInfos().ShouldBeEmpty();
    }

    [FactWith(Needs.Shell)]
    public async Task Mistakes_have_their_exit_codes()
    {
        var output = await Bash.Succeeds(Path.GetDirectoryName(shop.File)!, """
            akkaraft sql 'drop table orders' shop.backup || echo "exit $?"
            akkaraft sql 'select 1' missing.backup || echo "exit $?"
            akkaraft sql --csv --json shop.backup || echo "exit $?"
            akkaraft sql "select json('{') from orders" shop.backup || echo "exit $?"
            """);

        Regex.Matches(output, @"(?m)^exit (\d+)$").Select(exit => exit.Groups[1].Value).ShouldBe(["2", "3", "2", "3"]);
    }

    static string OptionsFor(LocalCluster cluster) => "--cluster test --system tally --timeout 2m --peers "
        + string.Join(',', cluster.Groups.Keys.Select(node => $"{node}={cluster.AddressOf(node)}"));

    public sealed class Bank : TransactionalStateMachine
    {
        /// <summary>A floating-point sum of these loses the cents.</summary>
        public const decimal Opening = 987_654_321_098.77m;

        public Bank()
        {
            var accounts = Table<int, Wallet>("accounts");
            Command((Fill _) =>
            {
                for (var id = 0; id < Accounts; id++) accounts[id] = new("", Opening);
            });
            Command((Transfer transfer) =>
            {
                accounts.Update(transfer.From, payer => payer with { Amount = payer.Amount - transfer.Amount });
                accounts.Update(transfer.To, payee => payee with { Amount = payee.Amount + transfer.Amount });
            });
        }
    }
}

using Akka.Persistence.Journal;

namespace AkkaRaft.Persistence.Tests.Service;

/// <summary><c>SERVICE akkaraft journal</c>, in real processes and as the manual has it.</summary>
[Collection(nameof(SqlPlugins)), Slow]
public sealed class ServiceCommandTests(SqlPlugins sql)
{
    const string Journal = "dotnet Service.dll akkaraft journal";

    static readonly ManualPage Manual = new("docs/persistence.md");

    [FactWith(Needs.PostgreSql)]
    public async Task A_journal_is_imported_listed_and_exported_with_the_services_serializer_and_without_its_actors()
    {
        using var bank = new BankFolder { Database = NewDatabase() };
        await bank.Succeeds("akkaraft secret new > raft.secret");
        using (var old = await Open(bank.Database))
        {
            await new Entity(old, "account-7", plugins: "sql").Write(new Secret("a"),
                new Tagged(new Secret("b\u001b\u202e"), ["vip"]), new Secret(SecretSerializer.Retired));
            await new Entity(old, "unlisted", plugins: "sql").Snapshot(new Secret("state"));
        }

        // The import, into a node that runs without the service.
        await bank.StartNode(Manual["serve"], "Serving persistence");
        var refused = await bank.Run(Manual["import"]);
        refused.ExitCode.ShouldBe(3, refused.Output);
        refused.Output.ShouldMatch("Event 3 of \"account-7\" cannot be read: No such word.*--skip-unreadable");
        var imported = await bank.Succeeds($"{Manual["import"].TrimEnd()} --skip-unreadable");
        imported.ShouldContain("ids: 2, events copied: 2, already there: 0, left out: 1, found equal: 2, "
            + "snapshots copied: 1");
        (await bank.StopNode()).ShouldBe(0);
        $"{imported}{string.Concat(bank.Printed)}".ShouldNotContain("started:");

        // The service finds its events as they were: its adapter has not run on them.
        await bank.StartNode("dotnet Service.dll", "started: the web server");
        bank.Printed.Count(line => line.StartsWith("started:", StringComparison.Ordinal)).ShouldBe(4);
        (await Visit("account-7")).ShouldBe("a b\u001b\u202e");
        (await Visit("unlisted")).ShouldBe("state");

        // Both commands run beside the service, which holds the node's port and folder.
        var lines = (await bank.Succeeds($"Early=yes {Manual["events"]}")).TrimEnd().Split('\n');
        lines.Length.ShouldBe(4, string.Join('\n', lines));
        lines[1].ShouldMatch("""^2  \S+Z  \S+\.Secret  \["vip"\]  "b\\u001B\\u202E"$""");
        lines[2].ShouldMatch("""^4  \S+Z  \S+\+MessageSent\S+  {.*"Amount":5.*}$""");
        lines[3].ShouldEndWith("\"new!\"");
        bank.Database = NewDatabase();
        var exported = await bank.Succeeds(Manual["export"]);
        exported.ShouldContain("ids: 3,", customMessage: "the third is that of sharding's coordinator");
        exported.ShouldNotContain("started:");
        using var next = await Open(bank.Database);
        (await new Entity(next, "unlisted", plugins: "sql").State()).Events[^1].ToString().ShouldBe("new!");

        async Task<string> Visit(string id)
        {
            using var http = new HttpClient();
            using var answer = await http.PostAsync($"{bank.Page}/{id}", null);
            return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
        }
    }

    [TheoryWith(Needs.Shell)]
    [InlineData("import sql", "Give either --ids FILE or --listed-ids-only")]
    [InlineData("import sql --ids -", "--ids - has no id")]
    [InlineData("export mongodb", "has no plug-in akka.persistence.journal.mongodb")]
    public async Task A_wrong_command_line_says_what_to_do(string command, string advice)
    {
        using var bank = new BankFolder();

        var (exitCode, output) = await bank.Run($"{Journal} {command}");

        exitCode.ShouldBe(2, output);
        output.ShouldContain(advice);
    }

    static async Task<ActorSystem> Open(string database)
    {
        var system = ActorSystem.Create("sql", $$"""
            {{Group.Patient}}
            {{SqlPlugins.Hocon(database)}}
            {{SecretSerializer.Bound}}
            # For the serializer of Akka.Delivery.
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        await SqlPlugins.Open(system);
        return system;
    }

    string NewDatabase() => sql.Server.ConnectionString(sql.Server.CreateDatabase());
}

using Akka.Hosting;
using Akka.Persistence.Journal;
using AkkaRaft.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AkkaRaft.Persistence.Tests;

/// <summary>The tool's commands for a journal, as the manual has them.</summary>
[Slow]
public sealed class OperatorTests
{
    const string Personal = "born on the 29th of February";

    static readonly ManualPage Manual = new("docs/persistence.md");

    [FactWith(Needs.Shell)]
    public async Task Ids_events_and_snapshots_are_listed()
    {
        await using var group = new Group();
        group.WriteAppSettings();
        var account = await new Entity(group.Node(), "account-7")
            .Write("gone", new Tagged(new StoredPair("kept"), ["vip"]), "last");
        await account.Snapshot("state");
        await account.DeleteTo(1);

        var lines = (await Bash.Succeeds(group.Folder.FullName, Manual["journal"])).TrimEnd().Split('\n');

        lines.Length.ShouldBe(4, string.Join('\n', lines));
        lines[0].ShouldBe("account-7");
        lines[1].ShouldMatch("""^2  \S+Z  .*\["vip"\]  .*"Text":"kept"}$""");
        lines[2].ShouldMatch("""^3  .*"last"$""");
        lines[3].ShouldMatch(@"^3  \S+Z  \d+ bytes$");
        (await Bash.Run(group.Folder.FullName, "akkaraft journal events nobody")).ExitCode.ShouldBe(1);
    }

    [FactWith(Needs.Shell)]
    public async Task The_tool_reads_a_section_with_slices_and_shows_the_stored_range()
    {
        await using var groups = new TwoGroups();
        groups.StartNodes();
        await new Entity(groups.Client(), TwoGroups.IdIn(0)).Write("a");
        var folder = groups.First.Folder.FullName;
        await File.WriteAllTextAsync(Path.Combine(folder, "appsettings.json"), $$"""
            { "Raft": { "ClusterId": "test", "Slices": "0-511", "ContactPoints": [{{groups.First.Members}}] } }
            """);

        (await Bash.Succeeds(folder, new ManualPage("docs/several-journals.md")["range"])).TrimEnd()
            .ShouldEndWith("\"Serving 0-511\"");
    }

    [FactWith(Needs.Shell)]
    public async Task After_a_purge_no_file_of_any_node_has_a_deleted_event()
    {
        await using var group = new Group(3);
        var folder = group.Folder.FullName;
        group.WriteAppSettings();
        for (var id = 1; id <= 3; id++) group.Node(id);
        var client = group.Client();
        var (person, other) = (new Entity(client, "person-7"), new Entity(client));
        await other.Write("before");
        // More events than one command removes, so the purge must wait for the rest.
        await person.Write([.. Enumerable.Repeat(Personal, 3000)]);
        await person.Snapshot(Personal);
        await other.Write("after");
        // Each node now has the events in its table file too.
        await Bash.Succeeds(folder, "for node in 1 2 3; do akkaraft backup old.backup --force --node $node; done");
        FilesWith(Personal).Select(file => file[0]).Distinct().Count().ShouldBe(3);
        await person.Snapshot("forgotten");
        await person.DeleteTo(3000);

        await Bash.Succeeds(folder,
            $"{new ManualPage("docs/erasure.md")["purge"].TrimEnd()} --yes; akkaraft backup clean.backup");

        FilesWith(Personal).ShouldBeEmpty();
        FilesWith("before").ShouldNotBeEmpty("the search must be able to find an event");
        File.ReadAllText(Path.Combine(folder, "clean.backup")).ShouldNotContain(Personal);
        (await other.Again().State()).Events.ShouldBe(["before", "after"]);

        List<string> FilesWith(string text) =>
        [
            .. Directory.GetDirectories(folder).SelectMany(data => Directory.GetFiles(data, "*",
                SearchOption.AllDirectories)).Where(file => Has(file, text))
                .Select(file => Path.GetRelativePath(folder, file)),
        ];
    }

    [FactWith(Needs.Shell), Slow]
    public async Task A_purge_fails_while_a_process_that_may_run_another_group_is_silent()
    {
        await using var group = new Group(1);
        await new Entity(group.Node(1)).Write("kept");
        var peers = $"{group.Members.Trim('"')},2=127.0.0.1:{FreePort.Next()}";

        var (exitCode, output) =
            await Bash.Run(group.Folder.FullName, $"akkaraft purge --yes --cluster test --peers {peers}");

        exitCode.ShouldBe(1, output);
        output.ShouldContain("node 1 is purged");
        output.ShouldContain("NOT purged: any group that only node 2 runs");
    }

    [FactWith(Needs.Shell)]
    public async Task The_tool_folds_a_journal_without_the_application()
    {
        await using var group = new Group();
        var (folder, address) = (group.Folder.FullName, $"127.0.0.1:{FreePort.Next()}");
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.Services.AddRaft().AddAkka("test", akka => akka.AddHocon(Group.Patient, HoconAddMode.Prepend)
            .WithRaftPersistence(options =>
            {
                (options.ClusterId, options.NodeId, options.Members) = ("test", "1", [$"1={address}"]);
                (options.DataDir, options.Backup.Folder, options.Backup.Archive) = ($"{folder}/1", $"{folder}/b", true);
            }));
        using var host = builder.Build();
        await host.StartAsync();
        await new Entity(host.Services.GetRequiredService<ActorSystem>()).Write("first");
        await Eventually.Holds("a base", () => Directory.Exists($"{folder}/b")
            && Directory.GetFiles($"{folder}/b", "*.backup").Length > 0);
        await new Entity(host.Services.GetRequiredService<ActorSystem>()).Write(Personal);
        // The stop archives it.
        await host.StopAsync();

        var said = await Bash.Succeeds(folder,
            new ManualPage("docs/backups.md")["tool"].Replace("/var/backups/orders", "b"));

        said.ShouldContain("100 % applying entries");
        Has($"{folder}/journal.backup", Personal).ShouldBeTrue();
        (await Bash.Run(folder, "akkaraft fold journal.backup --archive b --latest")).ExitCode.ShouldBe(1);
        (await Bash.Run(folder, "akkaraft fold x --archive b --to 999999")).ExitCode.ShouldBe(3);
        (await Bash.Run(folder, "akkaraft fold x --archive b --at 2030-01-31T14:00")).ExitCode.ShouldBe(2);
    }

    static bool Has(string file, string text)
    {
        // A running node locks some of its files against .NET, but not against others.
        using var grep = System.Diagnostics.Process.Start("grep", ["--quiet", "--fixed-strings", text, file]);
        grep.WaitForExit();
        return grep.ExitCode == 0;
    }
}

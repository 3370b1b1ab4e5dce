using AkkaRaft.Coordination;
using AkkaRaft.Tool;
using static AkkaRaft.Process.Tests.Served.ServedFolder;

namespace AkkaRaft.Process.Tests.Served;

[Slow]
public sealed class KeyCommandTests(ITestOutputHelper output) : ServedTest(output)
{
    [FactWith(Needs.Shell)]
    public Task The_examples_of_the_manual_run() => WithNode(async (user, _) =>
    {
        await File.WriteAllTextAsync(Path.Combine(user.Path, "notes.txt"), "my notes\n");
        var manual = new ManualPage("docs/tool.md");

        var printed = await Task.WhenAll(Bash.Succeeds(user.Path, manual["kv"]),
            Bash.Succeeds(user.Path, manual["lock"]));

        printed[0].ShouldMatch("""
            ^(\d+)
            \d+
            my notes
            app/mode
            app/notes
            watches after revision \d+
            {"revision":\1,"event":"put","key":"app/mode","value":"green"}
            2
            $
            """.ReplaceLineEndings("\n"));
        printed[1].ShouldMatch(@"^nightly-report has the token \d+\n$");
    });

    [FactWith(Needs.Shell)]
    public Task Values_conditions_pages_and_the_quota() => WithNode(async (user, _) =>
    {
        await using var session = Connect(user);
        var keys = new KeyValueStore(session.Client);
        var largest = new byte[1536 * 1024];
        new Random(1).NextBytes(largest);
        await File.WriteAllBytesAsync(Path.Combine(user.Path, "largest"), largest);
        var names = Enumerable.Range(1000, 1100).Select(number => $"many/{number}").ToList();
        foreach (var some in names.Chunk(100))
            await keys.Transact([], some.Select(name => KeyOperation.Put(name, "v")));
        await keys.Put("odd/\t", "two\nlines");
        await keys.Put("odd/bytes", new byte[] { 0xff });
        var revision = await keys.Put("a", "old");

        await Bash.Succeeds(user.Path, "akkaraft kv put big --file largest; akkaraft kv get big | cmp - largest");
        var runs = await Task.WhenAll(
            user.Ends(1, "kv", "put", "a", "new", "--if-value", "other", "--json"),
            user.Ends(1, "kv", "delete", "a", "--if-revision", $"{revision + 1}"),
            user.Ends(1, "kv", "get", "missing"),
            user.Ends(0, "kv", "range", "--from", "many/1001", "--before", "odd/", "--limit", "1098", "--keys-only"),
            user.Ends(0, "kv", "range", "odd/"),
            user.Ends(0, "kv", "quota", "--set", "1"));

        runs.Take(5).Select(run => run.Output).ShouldBe(
            ["""{"succeeded":false}""", "", "", string.Join('\n', names[1..^1]),
                "\"odd/\\t\"\t\"two\\nlines\"\nodd/bytes\tbase64:/w=="]);
        (await keys.Get("a"))!.Revision.ShouldBe(revision);
        (await user.Ends(3, "kv", "put", "b", "1"))
            .Errors.ShouldContain(line => line.Contains("akkaraft kv quota --set"));
    });

    [FactWith(Needs.Shell)]
    public Task A_watch_prints_the_present_keys_and_continues_through_a_restart() => WithNode(async (user, node) =>
    {
        await using var session = Connect(user);
        var keys = new KeyValueStore(session.Client);
        await keys.Put("w/1", "one");
        var watch = user.Start("kv", "watch", "w/", "--present");
        var start = await Says(watch.Errors, "watches after revision ");

        await node.DisposeAsync();
        await user.Serve("--peers", user.Peers());
        await keys.Put("other", "unseen");
        var last = (await keys.Transact([], [KeyOperation.Delete("w/1"), KeyOperation.Put("w/2", "two")])).Revision;
        await Says(watch.Output, $"{last}\tput");
        watch.Terminate();

        (await End(watch)).ExitCode.ShouldBe(0);
        watch.Output.Lines.ShouldBe([$"{start}\tpresent\tw/1\tone", $"{last}\tdelete\tw/1", $"{last}\tput\tw/2\ttwo"]);
        watch.Errors.Lines.ShouldContain(line => line.Contains("use --resume"));
    });

    [FactWith(Needs.Shell)]
    public Task A_script_resumes_a_watch_after_any_line() => WithNode(async (user, _) =>
    {
        await using var session = Connect(user);
        var keys = new KeyValueStore(session.Client);
        await keys.Transact([], [KeyOperation.Put("app/1", "v"), KeyOperation.Put("app/2", "v")]);
        var watch = user.Start("kv", "watch", "app/", "--present", "--resume", "", "--limit", "1");
        var start = await Says(watch.Errors, "watches after revision ");
        var both = (await keys.Transact([], [KeyOperation.Delete("app/1"), KeyOperation.Put("app/3", "v")])).Revision;
        string[] changes = [$"{both}.1\tdelete\tapp/1", $"{both}\tput\tapp/3\tv"];
        (await End(watch)).Output.Split('\n')
            .ShouldBe([$"{start}.present\tpresent\tapp/1\tv", $"{start}\tpresent\tapp/2\tv", .. changes]);

        (await Resume($"{start}.present")).Split('\n')
            .ShouldBe([$"{start}.present\tpresent\tapp/2\tv", $"{start}\tpresent\tapp/3\tv", .. changes]);
        (await Resume($"{both}.1", "--json"))
            .ShouldBe($$"""{"revision":{{both}},"event":"put","key":"app/3","value":"v","position":"{{both}}"}""");

        var position = Path.Combine(user.Path, "position");
        await File.WriteAllTextAsync(position, $"{start}\n");
        var script = new ManualPage("docs/tool.md")["resume"].Replace("--present", "--present --limit 1");
        (await Bash.Succeeds(user.Path, script))
            .ShouldBe($"watches after revision {start}\ndelete app/1 \nput app/3 v\n");
        (await File.ReadAllTextAsync(position)).ShouldBe($"{both}\n");

        Task<string> Resume(params string[] from) =>
            user.Succeeds(["kv", "watch", "app/", "--present", "--limit", "1", "--resume", .. from]);
    });

    [FactWith(Needs.Shell)]
    public Task A_watch_ends_when_its_reader_has_gone() => WithNode(async (user, _) =>
    {
        await user.Succeeds("kv", "put", "a", "one");

        await Bash.Succeeds(user.Path, "{ akkaraft kv watch a --present || echo $? > code; } | true");

        (await File.ReadAllTextAsync(Path.Combine(user.Path, "code"))).ShouldBe($"{ExitCodes.Failure}\n");
    });

    [FactWith(Needs.Shell)]
    public Task Commands_that_share_an_output_file_append_to_it() => WithNode(async (user, _) =>
    {
        await user.Succeeds("kv", "put", "a", "one");

        await Bash.Succeeds(user.Path, "{ echo first; akkaraft kv get a; akkaraft kv get a; echo last; } > both");

        (await File.ReadAllTextAsync(Path.Combine(user.Path, "both"))).ShouldBe("first\noneonelast\n");
    });

    static ClientSession Connect(ServedFolder user) => ClientSession.Open(new OperatorProgram("coordination", 0),
        new ClientOptions(PeerList.Parse([user.Peers()], 0), ClusterId.Parse("coordination"), Patience,
            Akka.Event.LogLevel.WarningLevel)
            { Group = GroupId.Parse("coordination") });
}

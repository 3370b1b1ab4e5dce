using System.Runtime.Versioning;
using System.Text;
using System.Text.Json.Nodes;
using AkkaRaft.Samples.ClusterLauncher.Live;
using AkkaRaft.Samples.ClusterLauncher.Traffic;

namespace AkkaRaft.Process.Tests;

[SupportedOSPlatform("linux")]
public sealed class TextTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly string[] s_texts =
    [
        "", " ", "two  blanks", "“typographic”\u00a0– text", "👩‍🔧 😀", "e\u0301 is no é", "\u200fשלום",
        "日本　語", "\ufeff", "-5", "@k",
        "a=b:c", "\\u00e9", string.Concat(Enumerable.Repeat("😀", 250)),
    ];

    [Fact, Slow]
    public Task Keys_and_values_are_read_back_as_they_were_given_after_a_restart_too() =>
        WithCluster(1, async cluster =>
    {
        await cluster.Start(Patience);
        foreach (var text in s_texts) (await Run(cluster, "put", text, Json(text))).ExitCode.ShouldBe(0, text);
        await cluster.Nodes[0].Stop();
        await cluster.Start(Patience);

        foreach (var text in new[] { "-5", "@k", "👩‍🔧 😀" })
            (await Run(cluster, "get", text)).Output.ShouldBe(Json(text));
        await using var session = DriveSession.Start(cluster, 4, timeout: Hashmap.Timeout);
        var reads = await Task.WhenAll(s_texts.Select(text => session.Send(new DriveRequest(OperationKind.Get, text))));
        foreach (var read in reads)
            ((string?)JsonNode.Parse(read.Answer.Value ?? "null")).ShouldBe(read.Request.Key, $"{read}");
        var keys = string.Join(',', s_texts.Order(StringComparer.Ordinal).Select(Json));
        (await Run(cluster, "keys")).Output.ShouldBe($"[{keys}]");

        static string Json(string text) => $"\"{text.Replace("\\", "\\\\")}\"";
    });

    [Fact, Slow]
    public Task Drive_stores_nothing_of_a_line_in_an_old_code_page_and_reads_utf_16() => WithCluster(1, async cluster =>
    {
        await cluster.Start(Patience);
        const string lines = """
            {"id":1,"op":"put","key":"k","value":"café"}
            {"id":2,"op":"get","key":"k"}

            """;

        var old = await Drive(cluster, Encoding.Latin1.GetBytes(lines));
        var wide = await Drive(cluster, [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(lines)]);

        old[0]["outcome"]!.GetValue<string>().ShouldBe("failed");
        old[0]["id"]!.GetValue<int>().ShouldBe(1);
        old[0]["error"]!.GetValue<string>().ShouldStartWith("Line 1: It is not text in UTF-8.");
        old[1]["outcome"]!.GetValue<string>().ShouldBe("ok");
        old[1]["value"].ShouldBeNull();
        wide[1]["value"]!.GetValue<string>().ShouldBe("café");
    });

    [FactWith(Needs.Shell), Slow]
    public Task Argument_with_invalid_utf_8_is_refused() => WithCluster(1, async cluster =>
    {
        await cluster.Start(Patience);

        var old = await RunBytes(cluster, @"caf\351");

        old.ExitCode.ShouldBe(2, $"{old}");
        old.Errors.ShouldHaveSingleItem().ShouldStartWith("\"caf\ufffd\" is not valid UTF-8.");
        (await Run(cluster, "keys")).Output.ShouldBe("[]");
    });

    [Fact, Slow]
    public Task Value_that_is_typed_at_the_launcher_keeps_its_blanks() => WithCluster(1, async cluster =>
    {
        await cluster.Start(Patience);
        await using var client = Statuses.Client(cluster);
        await using var load = new LoadGenerator(client);
        var commands = new LauncherCommands(cluster, client, load, _ => { });
        await Patiently.Put(client, "ready", "1");

        (await commands.Run("put  k   \"a  b \u00a0 😀\"")).ShouldBe("done");
        (await commands.Run("get k")).ShouldBe("\"a  b \u00a0 😀\"");
        (await commands.Run("cas k \"a  b \u00a0 😀\" { \"x\": \"1  2\" }")).ShouldBe("done");
        (await commands.Run("get k")).ShouldBe("{\"x\":\"1  2\"}");
        (await commands.Run("put k “text”")).ShouldContain("typographic quotes");
        (await commands.Run("get\u00a0k")).ShouldStartWith(LauncherCommands.Help);
    });

    [Fact]
    public Task Launcher_names_a_list_of_nodes_that_it_cannot_read() => WithFolder(async folder =>
    {
        await File.WriteAllTextAsync(Path.Combine(folder, "cluster.txt"), "1=127.0.0.1:5\n1=127.0.0.1:5”\n");
        await using var launcher = ChildProcess.Start(LauncherProgram.WithArguments("status", "--data", folder));

        (await launcher.Exited.WaitAsync(Patience)).ShouldBe(1);

        launcher.Errors.Lines.ShouldHaveSingleItem()
            .ShouldContain("cluster.txt does not say which nodes there are: \"127.0.0.1:5”\"");
    });

    static Task<HashmapRun> Run(HashmapCluster cluster, params string[] arguments) =>
        Hashmap.Run([.. arguments, "--peers", cluster.Peers, "--timeout", Hashmap.Timeout]);

    static async Task<List<JsonNode>> Drive(HashmapCluster cluster, byte[] input)
    {
        var program = HashmapProgram.WithArguments("drive", "--peers", cluster.Peers, "--timeout", Hashmap.Timeout);
        await using var drive = ChildProcess.Start(program, input: true);
        await drive.Input.BaseStream.WriteAsync(input);
        // Drive gives up the lines that still wait some seconds after its input has ended.
        await drive.Input.FlushAsync();
        await Eventually.Holds("both answers", () => drive.Output.Lines.Count >= 2 || drive.HasExited);
        drive.Input.Close();
        (await drive.Exited.WaitAsync(Patience)).ShouldBe(0, string.Join('\n', drive.Errors.Lines));
        return [.. drive.Output.Lines.Select(line => JsonNode.Parse(line)!)];
    }

    // .NET passes only text to programs; a shell makes the bytes.
    static async Task<HashmapRun> RunBytes(HashmapCluster cluster, string key)
    {
        var program = HashmapProgram.WithArguments();
        var start = new ProcessStartInfo(
            "/bin/sh",
            [
                "-c", $"exec \"$@\" put \"$(printf '{key}')\" 1 --peers {cluster.Peers} --timeout {Hashmap.Timeout}",
                "sh", program.FileName, .. program.ArgumentList,
            ]);
        await using var child = ChildProcess.Start(start);
        var exitCode = await child.Exited.WaitAsync(Patience);
        return new HashmapRun(exitCode, string.Join('\n', child.Output.Lines), child.Errors.Lines);
    }
}

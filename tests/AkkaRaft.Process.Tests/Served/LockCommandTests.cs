using static AkkaRaft.Process.Tests.Served.ServedFolder;

namespace AkkaRaft.Process.Tests.Served;

[Slow]
public sealed class LockCommandTests(ITestOutputHelper output) : ServedTest(output)
{
    const string SaysToken = "echo token $AKKARAFT_FENCING_TOKEN";

    /// <summary>It ends with the test process at the latest.</summary>
    static readonly string Idles = $"tail -f /dev/null --pid={Environment.ProcessId}";

    [FactWith(Needs.Shell)]
    public Task The_lock_passes_on_when_its_command_ends_by_a_forwarded_signal() => WithNode(async (user, _) =>
    {
        // A lock or a queued request that was not released would outlast the last timeout.
        string[] locking = ["lock", "job", "--lease", "1m"];
        var first = user.Start([.. locking, "--owner", "ann", "--", "sh", "-c",
            $"tail -f /dev/null & trap 'kill $!; exit 7' TERM; {SaysToken}; wait"]);
        var token = await Says(first.Output, "token ");
        var dashboard = user.Start("dashboard");
        var interrupted = user.Start([.. locking, "--", "echo", "ran"]);

        var busy = await user.Ends(75, [.. locking, "--timeout", "200ms", "--", "echo", "ran"]);
        busy.Output.ShouldBeEmpty();
        busy.Errors.ShouldContain("The lock \"job\" was not acquired, and the command was not run. It is held by "
            + "\"ann\".");
        await Says(interrupted.Errors, "waits for the lock");
        interrupted.Terminate();
        (await End(interrupted)).ExitCode.ShouldBe(143);
        interrupted.Output.Lines.ShouldBeEmpty();

        using var browser = new HttpClient();
        var page = $"http{await Says(dashboard.Output, "http")}/data";
        await Eventually.Holds("the dashboard shows the holder", () => browser.GetStringAsync(page),
            data => data.Contains($"\"rows\":[[\"job\",\"ann\",\"{token}\"]]", StringComparison.Ordinal));

        var second = user.Start([.. locking, "--timeout", "30s", "--", "sh", "-c",
            // If SIGPIPE were ignored, as it is in .NET, this loop would not end.
            $"while :; do {SaysToken}; done | head -n 1"]);
        await Says(second.Errors, "waits for the lock");
        await Eventually.Holds("the holder and the waiter", () => user.Succeeds("locks"),
            lines => lines.Split('\n') is [var holder, var waiter]
                && holder == $"\"job\"  holds  \"ann\"  token {token}"
                && waiter.StartsWith("\"job\"  waits  ", StringComparison.Ordinal));
        await user.Ends(1, "locks", "other");
        first.Terminate();

        (await End(first)).ExitCode.ShouldBe(7);
        (await End(second)).ExitCode.ShouldBe(0);
        long.Parse(await Says(second.Output, "token ")).ShouldBeGreaterThan(long.Parse(token));

        await File.WriteAllTextAsync(Path.Combine(user.Path, "not-on-the-path"), "#!/bin/sh\n");
        await Bash.Succeeds(user.Path, "chmod +x not-on-the-path");
        (await user.Ends(127, [.. locking, "--timeout", "1ms", "--", "not-on-the-path"]))
            .Errors.ShouldContain(line => line.Contains("cannot be started"));
    });

    [FactWith(Needs.Shell)]
    public Task The_lock_is_held_until_no_descendant_is_left() => WithNode(async (user, _) =>
    {
        // Like a daemon, it has its own session and closes inherited files. It survives the first signal.
        await File.WriteAllTextAsync(Path.Combine(user.Path, "work.sh"), $$"""
            for file in {3..254}; do eval "exec $file>&-"; done
            {{Idles}} &
            trap 'trap - TERM; echo cleans up; exec {{Idles}}' TERM
            echo works
            wait
            """);
        var holder = user.Start("lock", "job", "--lease", "1m", "--", "sh", "-c", "setsid bash work.sh; echo finished");
        await Says(holder.Output, "works");

        holder.Terminate();

        await Eventually.Holds("a reaction", () => holder.HasExited || holder.Output.Lines.Contains("cleans up"));
        await user.Ends(75, "lock", "job", "--timeout", "1ms", "--", "true");
        holder.Terminate();
        (await End(holder)).ExitCode.ShouldBe(143);

        // The tool inherits cat as a child, which waits for the tool. The job waits for the end of its own parent.
        var printed = await Bash.Succeeds(user.Path, $"""
            (exec dotnet '{AppContext.BaseDirectory}AkkaRaft.Tool.dll' lock job --timeout 1ms -- \
              sh -c '(tail -f /dev/null -s 0.5 --pid=$$; echo done > job) &' > >(cat))
            cat job
            """);
        printed.ShouldEndWith("done\n");
    });

    [FactWith(Needs.Shell)]
    public Task A_lost_lock_kills_the_command_and_its_descendants() => WithNode(async (user, node) =>
    {
        var holder = user.Start("lock", "job", "--lease", "4s", "--", "sh", "-c",
            $"trap '' TERM; (setsid {Idles} &); sh -c '{SaysToken}; tail -f /dev/null; echo survived'; echo survived");
        var token = await Says(holder.Output, "token ");

        node.Pause();

        // It ends only when no descendant has its stdout any more.
        var lost = await End(holder);
        (lost.ExitCode, lost.Output).ShouldBe((4, $"token {token}"));
        lost.Errors.ShouldContain(line => line.Contains("The lock \"job\" was lost"));
        node.Resume();
        long.Parse((await user.Succeeds("lock", "job", "--", "sh", "-c", SaysToken))["token ".Length..])
            .ShouldBeGreaterThan(long.Parse(token));
    });
}

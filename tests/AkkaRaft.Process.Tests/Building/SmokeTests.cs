namespace AkkaRaft.Process.Tests.Building;

/// <summary><c>./build.sh smoke</c>: the checks of Windows and of hosted CI that are possible on Linux.</summary>
[Trait("Category", "Smoke")]
public sealed class SmokeTests(ITestOutputHelper output) : ClusterTest(output)
{
    static readonly TimeSpan Long = TimeSpan.FromMinutes(5);

    [FactWith(Needs.Wine)]
    public Task The_Windows_build_loses_nothing_in_kills_and_restarts() => WithFolder(async folder =>
    {
        await Run(folder, "dotnet", "publish", RepositoryRoot.PathOf("samples", "Hashmap"), "--runtime", "win-x64",
            "--self-contained", "--artifacts-path", "build", "--output", "app", "-p:RunAnalyzers=false",
            // The sample references the tool, which is a program too.
            "-p:ErrorOnDuplicatePublishOutputFiles=false");
        var settings = Path.Combine(folder, "slow.conf");
        File.WriteAllText(settings, """
            akka { remote.startup-timeout = 60s, logger-startup-timeout = 60s }
            akka.raft {
              snapshot { entries = 50, trailing-entries = 10 }
              election-timeout-min = 3s
              election-timeout-max = 5s
            }
            """);
        await Run(folder, "wine", "winecfg", "-v", "win10");
        // Wine's services inherit the pipes of its first program, which therefore must not be a node that is killed.
        await using var first = ChildProcess.Start(In(folder, "wine", "cmd"), input: true);
        await first.Output.WaitFor("wine to run", _ => true, Long);
        await using var cluster = new HashmapCluster(3, folder, null, "--log", "info") { ConfigFile = new(settings) };
        foreach (var node in cluster.Nodes)
        {
            node.Launch = (program, errors) =>
                ChildProcess.Start(In(folder, "wine", ["app/hashmap.exe", .. program.ArgumentList.Skip(1)]), errors);
        }

        await cluster.Start(Long);
        await using var load = JudgedLoad.Start(cluster);
        await load.MakesProgress();
        // One of them leads. A node that returns needs a snapshot.
        foreach (var node in cluster.Nodes)
        {
            await node.Kill().WaitAsync(Patience);
            await load.MakesProgress();
            node.Start();
            await node.WhenReady(Long);
            // Under wine, a kill at this point has left a connection working in one direction only. The likely cause is
            // that two nodes then dial each other in the same instant (docs/troubleshooting.md).
            foreach (var peer in cluster.Nodes.Where(peer => peer != node))
                await node.Process!.Errors.WaitFor("a peer", line => line.Contains($"peer {peer.Id} found"), Long);
        }

        await Task.WhenAll(cluster.Nodes.Select(node => node.Kill())).WaitAsync(Patience);
        await cluster.Start(Long);
        await load.MakesProgress();
        await load.Judge(Report.WriteLine);

        Directory.GetFiles(cluster["1"].DataFolder, "snapshot-*", SearchOption.AllDirectories).ShouldNotBeEmpty();
        await using var second = ChildProcess.Start(In(folder, "wine", "app/hashmap.exe",
            "server", "1", $"1={cluster.FreeAddress()}", "--data", cluster["1"].DataFolder));
        (await second.Exited.WaitAsync(Long)).ShouldNotBe(0);
        second.Errors.Lines.ShouldContain(line => line.Contains("is in use"));
    });

    /// <summary>As typed at a prompt, in a clone that converts line endings.</summary>
    [FactWith(Needs.PowerShell | Needs.Git | Needs.Shell)]
    public Task The_PowerShell_launcher_does_what_the_shell_launcher_does() => WithFolder(async folder =>
    {
        await Run(folder, "git", "clone", "--quiet", "--config", "core.autocrlf=true", RepositoryRoot.Folder, "clone");
        var checkout = new FakeCheckout(folder);
        checkout.Stub("dotnet", $"""
            case "$*" in *AkkaRaft.Build*) PATH='{checkout.Stubs}' exec '{ThisMachine.PathOf("dotnet")}' "$@" ;; esac
            [ "$1" = build ] || exit 7
            """);
        string[] lines =
        [
            "nonsense", "demo", "mutants --only B69,B70", "bench micro --filter '*'", "bench micro", "clean --help",
            "simulate --seed 007 --html 'a b.html'", "soak --hours 0.50", "soak process --rounds 1", "test unit",
        ];
        var (shell, power) = (Path.Combine(folder, "typed.sh"), Path.Combine(folder, "typed.ps1"));
        File.WriteAllLines(power,
        [
            $"$env:PATH = \"{checkout.Stubs}:$env:PATH\"; $env:DOTNET_NOLOGO = 'mine'",
            "$before = Get-ChildItem env: | Out-String",
            .. lines.Select(line => $"clone/build.ps1 {line} | Select-Object -Last 1; \"exit $LASTEXITCODE\""),
            $"if ($before -ne (Get-ChildItem env: | Out-String) -or $PWD.Path -ne '{folder}') {{ 'leaked' }}",
            "exit 0",
        ]);
        File.WriteAllLines(shell,
        [
            $"PATH=\"{checkout.Stubs}:$PATH\"",
            .. lines.Select(line => $"clone/build.sh {line} | tail -n 1; echo \"exit ${{PIPESTATUS[0]}}\""),
        ]);

        var ofPowerShell = await Run(folder, "pwsh", "-NoProfile", "-File", power);
        var calls = Passed(checkout.Calls);
        var ofShell = await Run(folder, "bash", shell);

        ofPowerShell.ShouldBe(ofShell);
        ofShell.ShouldContain("exit 7");
        calls.ShouldContain(call => call.EndsWith("[--only][B69,B70]"));
        Passed(checkout.Calls).Skip(calls.Count).ShouldBe(calls);

        static List<string> Passed(string[] calls) =>
            [.. calls.Where(call => !call.Contains("AkkaRaft.Build", StringComparison.Ordinal))];
    });

    [FactWith(Needs.Wine)]
    public Task The_batch_launcher_passes_on_arguments_and_exit_codes() => WithFolder(async folder =>
    {
        var clone = Directory.CreateDirectory(Path.Combine(folder, "my clone", "docs")).Parent!.FullName;
        File.Copy(RepositoryRoot.PathOf("build.cmd"), Path.Combine(clone, "build.cmd"));
        // Wine's "call" turns every failure into exit code 1.
        File.WriteAllText(Path.Combine(folder, "typed.cmd"), """
            @echo off
            cd "my clone\docs"
            cmd /c ..\build.cmd mutants --only B69,B70 --filter * "a b"
            echo exit %errorlevel%
            exit 0
            """.ReplaceLineEndings("\r\n"));
        await Run(folder, "wine", "winecfg", "-v", "win10");

        (await Typed()).ShouldBe(["exit 127"]);
        (await Typed("if %1==build exit /b 1", "exit /b 0")).ShouldBe(["exit 1"]);
        (await Typed("if %1==--list-sdks exit /b 0", "if %1==build exit /b 0", "echo %*", "exit /b 7")).ShouldBe(
        [
            "artifacts/build/bin/AkkaRaft.Build/release/AkkaRaft.Build.dll mutants --only B69,B70 --filter * \"a b\"",
            "exit 7",
        ]);

        // Windows looks for a program in the current folder first, and the launcher has to change to its own.
        Task<IReadOnlyList<string>> Typed(params string[] dotnet)
        {
            if (dotnet.Length > 0) File.WriteAllText(Path.Combine(clone, "dotnet.cmd"), string.Join("\r\n", dotnet));
            return Run(folder, "wine", "cmd", "/c", "typed.cmd");
        }
    });

    [FactWith(Needs.Wine)]
    public Task On_Windows_the_process_tests_are_skipped_and_listed() => WithFolder(async folder =>
    {
        await Run(folder, "dotnet", "publish", RepositoryRoot.PathOf("build", "AkkaRaft.Build"), "--runtime", "win-x64",
            "--self-contained", "--artifacts-path", "build", "--output", "app", "-p:RunAnalyzers=false",
            "-p:UseAppHost=true");
        new FakeCheckout(folder).AddSource("AkkaRaft.Process.Tests", "public class KillTests : ClusterTest;");
        await Run(folder, "wine", "winecfg", "-v", "win10");

        (await Run(folder, "wine", "app/AkkaRaft.Build.exe", "test", "KillTests"))
            .ShouldBe(["skipped, needs Linux:", "  AkkaRaft.Process.Tests", "1 skipped", "0 passed, 0 failed"]);
    });

    /// <summary>The tool is a script here, which prints its arguments and settings.</summary>
    [FactWith(Needs.PowerShell | Needs.Shell)]
    public Task The_PowerShell_forms_of_the_tutorial_do_what_the_bash_forms_do() => WithFolder(async folder =>
    {
        var (page, checkout) = (new ManualPage("docs/tutorial.md"), new FakeCheckout(folder));
        checkout.Stub("akkaraft", "echo \"$*\"; env | grep ^Raft__ | sort");
        foreach (var curl in (string[])["curl", "curl.exe"]) checkout.Stub(curl, "echo \"$*\"");

        var ofBash = await Follow("bash", "typed.sh", $"PATH=\"{checkout.Stubs}:$PATH\"",
            "status", "failover", "restore");
        var ofPowerShell = await Follow("pwsh", "typed.ps1", $"$env:PATH = \"{checkout.Stubs}:$env:PATH\"",
            "status in PowerShell", "failover in PowerShell", "restore in PowerShell");

        ofBash.ShouldContain("Raft__DataDir=cluster-data/3");
        ofPowerShell.ShouldBe(ofBash);

        async Task<IReadOnlyList<string>> Follow(string shell, string script, string path, params string[] blocks)
        {
            var data = Directory.CreateDirectory(Path.Combine(folder, "cluster-data"));
            foreach (var name in (string[])["1", "2", "3"]) data.CreateSubdirectory(name);
            await using var node = ChildProcess.Start(new("sleep", ["infinity"]));
            File.WriteAllText(Path.Combine(data.FullName, "3.pid"), $"{node.Id}\n");
            File.WriteAllLines(Path.Combine(folder, script),
                [path, .. blocks.Select(block => page[block]), "akkaraft afterwards", "ls cluster-data"]);
            var printed = await Run(folder, shell, script);
            await node.Exited.WaitAsync(Patience);
            data.Delete(recursive: true);
            return printed;
        }
    });

    [FactWith(Needs.Actionlint)]
    public Task Actionlint_accepts_the_workflow() => WithFolder(async folder =>
        (await Run(folder, "actionlint", RepositoryRoot.PathOf(".github", "workflows", "ci.yml"))).ShouldBeEmpty());

    static ProcessStartInfo In(string folder, string program, params string[] arguments) =>
        new PrivateNuGetCache(folder).UsedBy(new(ThisMachine.PathOf(program), arguments)
        {
            WorkingDirectory = folder,
            Environment =
            {
                ["WINEPREFIX"] = Path.Combine(folder, "wine"),
                ["WINEDEBUG"] = "-all",
                // The build program would count a skipped test as a failure.
                ["CI"] = null,
                // No dialogs that offer downloads, and no debugger after a crash.
                ["WINEDLLOVERRIDES"] = arguments is ["winecfg", ..] ? "mscoree=;mshtml=" : "winedbg.exe=",
                // With W^X the runtime can crash under wine 8.
                ["DOTNET_EnableWriteXorExecute"] = "0",
                // PowerShell is built for .NET 10, and its settings conflict with installing it to roll forward.
                ["DOTNET_ROLL_FORWARD"] = "Major",
            },
        });

    static async Task<IReadOnlyList<string>> Run(string folder, string program, params string[] arguments)
    {
        await using var child = ChildProcess.Start(In(folder, program, arguments));
        (await child.Exited.WaitAsync(Long))
            .ShouldBe(0, string.Join('\n', child.Output.Lines.Concat(child.Errors.Lines)));
        return child.Output.Lines;
    }
}

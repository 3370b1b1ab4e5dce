namespace AkkaRaft.Process.Tests.Building;

/// <summary>A folder in which the build program finds only scripts that record their arguments.</summary>
internal sealed class FakeCheckout
{
    public FakeCheckout(string folder)
    {
        Folder = folder;
        foreach (var part in (string[])["src", "samples", "stubs"])
            Directory.CreateDirectory(Path.Combine(folder, part));
        File.WriteAllText(Path.Combine(folder, "AkkaRaft.sln"), """
            Project("{1}") = "A.Tests", "tests\A.Tests\A.Tests.csproj", "{2}"
            Project("{1}") = "Timings", "benchmarks\Timings\Timings.csproj", "{3}"
            """);
        AddProject("A.Tests");
        Stub("apt-get");
        Stub("dotnet");
    }

    public string Folder { get; }

    public string Stubs => Path.Combine(Folder, "stubs");

    /// <summary>A line for each call, with each argument in brackets.</summary>
    public string[] Calls => File.Exists(CallsFile) ? File.ReadAllLines(CallsFile) : [];

    string CallsFile => Path.Combine(Folder, "calls.txt");

    public void AddProject(string name) => File.WriteAllText(
        Path.Combine(Directory.CreateDirectory(Path.Combine(Folder, "tests", name)).FullName, $"{name}.csproj"), "");

    public void AddSource(string project, string text)
    {
        AddProject(project);
        File.WriteAllText(Path.Combine(Folder, "tests", project, $"{Guid.NewGuid():N}.cs"), text);
    }

    public void CopyTestSources(string project)
    {
        foreach (var file in RepositoryRoot.Files($"tests/{project}", "*.cs"))
            AddSource(project, RepositoryRoot.Read(file));
    }

    public void Stub(string program, string script = "")
    {
        var file = Path.Combine(Stubs, program);
        File.WriteAllText(file, $"""
            #!/bin/sh
            PATH=/usr/bin:/bin
            echo "{program} $(printf '[%s]' "$@")" >>'{CallsFile}'
            {script}
            """);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute
            | UnixFileMode.UserWrite);
    }

    /// <summary>Each <c>dotnet test</c> then reports these <c>UnitTestResult</c> elements.</summary>
    public void StubResults(string results) => Stub("dotnet", $$"""
        [ $1 != test ] || cat >"${4#*=}" <<END
        <TestRun xmlns="http://microsoft.com/schemas/VisualStudio/TeamTest/2010">
        <Results>{{results}}</Results></TestRun>
        END
        """);

    public ChildProcess Start(string arguments, bool isCi = false)
    {
        var program = RepositoryRoot.PathOf(
            "build", "AkkaRaft.Build", "bin", ReadmeUser.Configuration, "net11.0", "AkkaRaft.Build.dll");
        string[] command = [ThisMachine.PathOf("dotnet"), program, .. arguments.Split(' ')];
        // A shell starts background jobs, such as these tests, with SIGINT ignored, and children inherit that.
        if (OperatingSystem.IsLinux()) command = [ThisMachine.PathOf("env"), "--default-signal=INT", .. command];
        return ChildProcess.Start(new(command[0], command[1..])
        {
            WorkingDirectory = Folder,
            Environment =
            {
                ["PATH"] = Stubs,
                ["CI"] = isCi ? "true" : null,
                ["UseSharedCompilation"] = "false",
                ["AKKARAFT_CHAOS_SEED"] = null,
            },
        });
    }

    public async Task<HashmapRun> Run(string arguments, bool isCi = false)
    {
        await using var build = Start(arguments, isCi);
        var exitCode = await build.Exited.WaitAsync(ClusterTest.Patience);
        return new HashmapRun(exitCode, string.Join('\n', build.Output.Lines), build.Errors.Lines);
    }
}

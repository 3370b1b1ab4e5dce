namespace AkkaRaft.Process.Tests.Deploy.Smoke;

/// <summary>
/// Namespaces with a private network, in which a test runs commands and guests. Disposing it ends all their processes.
/// Their mounts exist only inside, so deleting the test's folder from outside can never follow one.
/// </summary>
internal sealed class Sandbox : IAsyncDisposable
{
    public const Needs Prerequisites = Needs.Containers | Needs.Networks | Needs.IpRoute | Needs.Curl;

    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    readonly ChildProcess _holder;
    readonly string _firstProcess;
    readonly OutputLog _transcript;

    volatile bool _isClosed;

    Sandbox(string folder, ChildProcess holder, string firstProcess)
    {
        (Folder, _holder, _firstProcess) = (folder, holder, firstProcess);
        _transcript = new OutputLog(PathOf("commands.log"));
    }

    public string Folder { get; }

    /// <summary>The folder gets the files of samples/deploy, and the tool in <c>bin</c>.</summary>
    /// <param name="folder">An empty folder, in which commands run.</param>
    /// <param name="domain">What follows <c>orders-0</c> and so on in the guests' DNS names.</param>
    public static async Task<Sandbox> Open(string folder, string domain = "")
    {
        File.WriteAllLines(Path.Combine(folder, "hosts"), Enumerable.Range(0, 5)
            .Select(node => $"{AddressOf(node)} orders-{node}{domain} orders-{node}").Prepend("127.0.0.1 localhost"));
        await Bash.Succeeds(folder, $"""
            cp '{DeployFiles.PathOf("")}'/* .
            mkdir bin
            printf '#!/bin/sh\nexec dotnet "%s" "$@"\n' '{AppContext.BaseDirectory}AkkaRaft.Tool.dll' > bin/akkaraft
            chmod +x bin/akkaraft
            """);
        var holder = ChildProcess.Start(new(Script("sandbox.sh")) { WorkingDirectory = folder }, input: true);
        await Eventually.Holds("the sandbox", () => holder.Output.Lines.Count > 0 || holder.Exited.IsCompleted);
        return new(folder, holder, holder.Output.Lines.ShouldHaveSingleItem(string.Join('\n', holder.Errors.Lines)));
    }

    public static string AddressOf(int node) => $"192.0.2.{10 + node}";

    public static string Script(string name) =>
        RepositoryRoot.PathOf("tests", "AkkaRaft.Process.Tests", "Deploy", "Smoke", name);

    public static string Quoted(params IEnumerable<string> words) =>
        string.Join(' ', words.Select(word => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'"));

    public string PathOf(string file) => Path.Combine(Folder, file);

    public ChildProcess Start(string commands, OutputLog? log = null)
    {
        // The id of the first process may belong to a stranger by then.
        ObjectDisposedException.ThrowIf(_isClosed || _holder.HasExited, this);
        var start = new ProcessStartInfo("nsenter",
        [
            "--target", _firstProcess, "--mount", "--pid", "--net", "--uts", "--ipc", "--wd",
            "bash", "-e", "-o", "pipefail", "-c", commands,
        ]);
        // No proxy, kubeconfig or other setting of this user may apply.
        start.Environment.Clear();
        start.Environment["HOME"] = Folder;
        start.Environment["PATH"] = $"{Folder}/bin:{ServiceImage.Dotnet}:/usr/sbin:/usr/bin:/sbin:/bin";
        return ChildProcess.Start(start, log, onOutput: log is null ? null : log.Add);
    }

    public async Task<HashmapRun> Run(string commands)
    {
        // Not disposed: that would wait for descendants that hang, and those end only with the sandbox.
        var shell = Start(commands);
        return new(await shell.Exited.WaitAsync(Patience), string.Join('\n', shell.Output.Lines), shell.Errors.Lines);
    }

    /// <summary>Returns the output, and keeps it in commands.log.</summary>
    public async Task<string> Succeeds(string commands)
    {
        _transcript.Add($"$ {commands}");
        var run = await Run(commands);
        _transcript.Add($"{run}");
        run.ExitCode.ShouldBe(0, $"{commands}\n{run}");
        return run.Output;
    }

    /// <summary>Repeats the commands until they succeed, and returns that output.</summary>
    public async Task<string> Until(string commands) => (await Eventually.Holds(commands, async () =>
    {
        var run = await Run(commands);
        // Each attempt starts processes, so faster polling would take the CPU from the nodes.
        if (run.ExitCode != 0) await Task.Delay(TimeSpan.FromSeconds(0.5));
        return run;
    }, run => run.ExitCode == 0, 3 * ClusterTest.Patience)).Output;

    public async ValueTask DisposeAsync()
    {
        _isClosed = true;
        _holder.Input.Close();
        await _holder.Exited.WaitAsync(Patience);
        _transcript.Dispose();
        Directory.Exists(File.ReadAllText(PathOf("cgroup")).Trim()).ShouldBeFalse("The cgroup is left behind.");
    }
}

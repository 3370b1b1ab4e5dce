using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;

namespace AkkaRaft.Build;

/// <summary>Runs child processes, and ends all of them when the build is interrupted.</summary>
internal sealed class Shell : IDisposable
{
    /// <summary>Ctrl+C reaches the children too. They get this long to clean up and print their results.</summary>
    static readonly TimeSpan Grace = TimeSpan.FromSeconds(5);

    readonly CancellationTokenSource _kill = new();
    readonly Descendants _descendants = new();
    readonly PosixSignalRegistration[] _signals;

    /// <summary>128 plus the number of the signal that has interrupted the build, or 0.</summary>
    volatile int _interrupted;

    public Shell() => _signals =
    [
        On(PosixSignal.SIGHUP, 1, TimeSpan.Zero),
        On(PosixSignal.SIGINT, 2, Grace),
        On(PosixSignal.SIGTERM, 15, TimeSpan.Zero),
    ];

    /// <summary>The path of a built project's assembly.</summary>
    public static string Assembly(string project, string? name = null) =>
        $"{Output(project)}/{name ?? Path.GetFileName(project)}.dll";

    /// <summary>The folder that a project is built into.</summary>
    public static string Output(string project) => $"{project}/bin/Release/net11.0";

    /// <summary>The arguments of <c>dotnet</c> that build without analyzers, which <c>test slow</c> runs.</summary>
    public static string[] QuickBuild(string project) =>
        ["build", project, "-c", "Release", "--verbosity", "quiet", "-p:RunAnalyzers=false"];

    /// <summary>Builds a project; its output goes to stderr.</summary>
    public Task Build(string project) => Dotnet(QuickBuild(project), Console.Error);

    /// <summary>Runs <c>dotnet</c>, and ends the build with its exit code if it fails.</summary>
    public async Task Dotnet(IEnumerable<string> arguments, TextWriter? output = null)
    {
        if (await Run("dotnet", arguments, output) is var code and not 0) throw new BuildException(code);
    }

    /// <summary>Returns the exit code; 127 if the program cannot be started.</summary>
    /// <param name="program">Its name on the path.</param>
    /// <param name="arguments">They reach it unchanged.</param>
    /// <param name="output">Gets its stdout and stderr. Without it the program has the terminal.</param>
    /// <param name="yields">Whether it and its children get a low CPU priority.</param>
    /// <param name="variables">Added to its environment.</param>
    public async Task<int> Run(string program, IEnumerable<string> arguments, TextWriter? output = null,
        bool yields = false, params (string Name, string Value)[] variables)
    {
        ThrowIfInterrupted();
        using var process = new Process { StartInfo = new(Programs.Find(program) ?? program, arguments) };
        var start = process.StartInfo;
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = output is not null;
        foreach (var (name, value) in variables) start.Environment[name] = value;
        try
        {
            process.Start();
        }
        catch (Win32Exception failure)
        {
            Log.Note(failure.Message);
            return 127;
        }

        if (yields) LowerPriority(process);
        var copying = output is null ? Task.CompletedTask : Capture(process, TextWriter.Synchronized(output));
        try
        {
            await process.WaitForExitAsync(_kill.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            ThrowIfInterrupted();
        }

        // A build server that the child has started keeps the pipes open.
        await Task.WhenAny(copying, Task.Delay(TimeSpan.FromSeconds(1)));
        return process.ExitCode;
    }

    public void ThrowIfInterrupted()
    {
        if (_interrupted != 0) throw new BuildException(_interrupted, "interrupted");
    }

    /// <inheritdoc />
    public void Dispose()
    {
        if (_interrupted != 0) _descendants.Kill();
        foreach (var signal in _signals) signal.Dispose();
        _kill.Dispose();
    }

    // Not the lowest: on a busy machine, a process with that priority needs minutes just to start.
    static void LowerPriority(Process process)
    {
        try
        {
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
        }
        catch (Exception failure) when (failure is InvalidOperationException or Win32Exception)
        {
            // It has ended already, or the system forbids the change. Either way the result stays the same.
        }
    }

    static Task Capture(Process process, TextWriter output)
    {
        process.StandardInput.Close();
        return Task.WhenAll(Copy(process.StandardOutput), Copy(process.StandardError));

        async Task Copy(StreamReader from)
        {
            while (await from.ReadLineAsync() is { } line) await output.WriteLineAsync(line);
        }
    }

    PosixSignalRegistration On(PosixSignal signal, int number, TimeSpan grace) =>
        PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            // A second signal does not wait.
            var delay = _interrupted == 0 ? grace : TimeSpan.Zero;
            _interrupted = 128 + number;
            _kill.CancelAfter(delay);
        });
}

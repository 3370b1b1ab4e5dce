using System.Diagnostics;

namespace AkkaRaft.Samples.ClusterLauncher.Processes;

/// <summary>
/// Kills all children when this process ends, even by kill -9: the kernel then closes a pipe to a small shell script
/// that has their ids.
/// </summary>
internal static class ChildGuard
{
    // The guard must survive a Ctrl-C, which reaches the whole process group.
    const string Script = """
        trap '' INT HUP TERM QUIT
        children=' '
        while read -r verb child; do
          case $verb in
            watch) children="$children$child " ;;
            forget) case $children in *" $child "*) children="${children%% $child *} ${children#* $child }" ;; esac ;;
          esac
        done
        for child in $children; do kill -9 "$child" 2>/dev/null; done
        """;

    static readonly Lock s_gate = new();
    static readonly HashSet<int> s_children = [];
    static StreamWriter? s_pipe;

    public static void Watch(int processId)
    {
        lock (s_gate)
        {
            if (s_children.Count == 0 && s_pipe is null) AppDomain.CurrentDomain.ProcessExit += (_, _) => KillAll();
            s_children.Add(processId);
            Send($"watch {processId}");
        }
    }

    /// <summary>Call it when a child has exited, because its process id may be reused.</summary>
    public static void Forget(int processId)
    {
        lock (s_gate)
        {
            s_children.Remove(processId);
            Send($"forget {processId}");
        }
    }

    static void KillAll()
    {
        lock (s_gate)
        {
            foreach (var child in s_children) KillQuietly(child);
            s_children.Clear();
        }
    }

    static void KillQuietly(int processId)
    {
        try
        {
            using var process = Process.GetProcessById(processId);
            process.Kill();
        }
        catch (Exception)
        {
        }
    }

    static void Send(string line)
    {
        if (OperatingSystem.IsWindows()) return;
        try
        {
            (s_pipe ??= Open()).WriteLine(line);
        }
        catch (IOException)
        {
            // The guard has died. Start a new one, and register all children with it.
            s_pipe = Open();
            foreach (var child in s_children) s_pipe.WriteLine($"watch {child}");
        }
    }

    static StreamWriter Open()
    {
        var start = new ProcessStartInfo("/bin/sh")
            { RedirectStandardInput = true, UseShellExecute = false, ArgumentList = { "-c", Script } };
        var guard = Process.Start(start)
            ?? throw new InvalidOperationException("The guard of the child processes (/bin/sh) did not start.");
        guard.StandardInput.AutoFlush = true;
        return guard.StandardInput;
    }
}

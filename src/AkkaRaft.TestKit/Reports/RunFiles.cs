using AkkaRaft.TestKit.Scenarios;

namespace AkkaRaft.TestKit.Reports;

/// <summary>Writes the HTML page and the protocol trace of one simulated run.</summary>
/// <exception cref="IOException">A file cannot be created: better now than after the run.</exception>
internal sealed class RunFiles(string title, string? html, string? trace) : IDisposable
{
    readonly FileStream? _html = html is null ? null : Create(html);
    readonly FileStream? _trace = trace is null ? null : Create(trace);

    RunRecorder? _recorder;
    SimulationTrace? _events;

    /// <summary>The files that AKKARAFT_HTML and AKKARAFT_TRACE name; null if neither is set.</summary>
    public static RunFiles? Asked(string title) =>
        (Html, Trace) is (null, null) ? null : new RunFiles(title, Html, Trace);

    /// <exception cref="InvalidOperationException">The environment names a file for a single run.</exception>
    public static void RefuseForMany()
    {
        if ((Html, Trace) is (null, null)) return;
        throw new InvalidOperationException(
            $"{(Html is null ? "AKKARAFT_TRACE" : "AKKARAFT_HTML")} = \"{Html ?? Trace}\" shows one run, and no seed "
            + "is named. Nothing was run. Set one, such as AKKARAFT_SEED=17.");
    }

    static string? Html => Environment.GetEnvironmentVariable("AKKARAFT_HTML") is { Length: > 0 } file ? file : null;

    static string? Trace => Environment.GetEnvironmentVariable("AKKARAFT_TRACE") is { Length: > 0 } file ? file : null;

    /// <summary>Starts recording. Call it before the cluster starts.</summary>
    public void Attach(SimulatedCluster cluster)
    {
        if (_html is not null)
            _recorder = new RunRecorder(cluster,
                $"{title}: {cluster.Nodes} nodes, {cluster.World.Clients.Length} clients");
        if (_trace is not null) _events = SimulationTrace.Of(cluster);
    }

    public void Write(RunResult result)
    {
        if (_trace is not null) _events?.CopyTo(_trace);
        if (_html is null || _recorder is null) return;
        _recorder.Finish(result.History, result.Counters.VirtualTime, result.Verdict);
        HtmlPage.Write(_recorder.Record, _html);
    }

    /// <inheritdoc />
    public void Dispose()
    {
        _html?.Dispose();
        _trace?.Dispose();
    }

    static FileStream Create(string path)
    {
        var full = Path.GetFullPath(path);
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(full) ?? full);
            return File.Create(full);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"{full} cannot be written: {refused.Message} Nothing was run. Name another file.",
                refused);
        }
    }
}

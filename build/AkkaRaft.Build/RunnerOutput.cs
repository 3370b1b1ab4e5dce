using System.Text;

namespace AkkaRaft.Build;

/// <summary>
/// Receives the lines of <c>dotnet test</c>, and counts the tests that have ended. All lines go to a file at once, so
/// that an interrupted run shows how far it came.
/// </summary>
internal sealed class RunnerOutput(string file) : TextWriter
{
    const int LastLinesShown = 20;

    readonly StreamWriter _log = new(file) { AutoFlush = true };
    readonly StringBuilder _failures = new();
    readonly Queue<string?> _lastLines = new();
    int _passed, _failed;
    bool _isInFailure;

    /// <inheritdoc />
    public override Encoding Encoding => _log.Encoding;

    public string Counts => $"{_passed} passed{(_failed > 0 ? $", {_failed} FAILED" : "")}";

    /// <summary>The report of each failed test, and the last lines, which say why a runner has crashed.</summary>
    public string Problems => $"{_failures}{string.Join(Environment.NewLine, _lastLines)}";

    /// <inheritdoc />
    public override void WriteLine(string? value)
    {
        _log.WriteLine(value);
        if (Reports("Failed")) (_failed, _isInFailure) = (_failed + 1, true);
        if (Reports("Passed")) (_passed, _isInFailure) = (_passed + 1, false);
        else if (_isInFailure) _failures.AppendLine(value);
        else _lastLines.Enqueue(value);
        if (_lastLines.Count > LastLinesShown) _lastLines.Dequeue();

        bool Reports(string outcome) => value?.StartsWith($"  {outcome} ", StringComparison.Ordinal) == true;
    }

    /// <inheritdoc />
    protected override void Dispose(bool disposing)
    {
        if (disposing) _log.Dispose();
        base.Dispose(disposing);
    }
}

using System.Text;

namespace AkkaRaft.Build;

/// <summary>
/// Receives the lines of <c>dotnet test</c>, and counts the tests that have ended. All lines go to a file at once, so
/// that an interrupted run shows how far it came.
/// </summary>
internal sealed class RunnerOutput(string file) : TextWriter
{
    readonly StreamWriter _log = new(file) { AutoFlush = true };
    readonly StringBuilder _notable = new();
    int _passed, _failed;

    /// <inheritdoc />
    public override Encoding Encoding => _log.Encoding;

    public string Counts => $"{_passed} passed{(_failed > 0 ? $", {_failed} FAILED" : "")}";

    /// <summary>The output without the line of each passed test.</summary>
    public string Notable => $"{_notable}";

    /// <inheritdoc />
    public override void WriteLine(string? value)
    {
        _log.WriteLine(value);
        if (Reports("Failed")) _failed++;
        if (Reports("Passed")) _passed++;
        else _notable.AppendLine(value);

        bool Reports(string outcome) => value?.StartsWith($"  {outcome} ", StringComparison.Ordinal) == true;
    }

    /// <inheritdoc />
    protected override void Dispose(bool disposing)
    {
        if (disposing) _log.Dispose();
        base.Dispose(disposing);
    }
}

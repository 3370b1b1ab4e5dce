namespace AkkaRaft.Hosting.Commands;

/// <summary>Shows a command's progress: redrawn in place on a terminal, and otherwise a line for each tenth.</summary>
internal sealed class ProgressBar(TextWriter output, bool isTerminal) : IProgress<RaftFoldProgress>
{
    const int Width = 25;

    /// <summary>The least growth of a count that is worth a line in a log.</summary>
    const long CountPerLine = 10_000;

    (string Step, long Value) _shown = ("", 0);
    bool _isOpen;

    public void Report(RaftFoldProgress value) => Show(value.Step, value.Done, value.Total);

    /// <summary>Shows a step whose end is known.</summary>
    public void Show(string step, long done, long total)
    {
        var percent = total == 0 ? 100 : Math.Min(100, 100 * done / total);
        if (step == _shown.Step && (isTerminal ? percent == _shown.Value : percent / 10 == _shown.Value / 10)) return;
        Draw(step, percent, $"[{new string('#', (int)(percent * Width / 100)),-Width}] {percent,3} % {step}");
        if (percent == 100) EndLine();
    }

    /// <summary>Shows a step whose end is not known.</summary>
    public void Count(string step, long done)
    {
        var least = isTerminal ? 1 : Math.Max(CountPerLine, _shown.Value / 10);
        if (step == _shown.Step && done - _shown.Value < least) return;
        Draw(step, done, string.Create(CultureInfo.InvariantCulture, $"{step}: {done:N0}"));
    }

    /// <summary>Writes a message on a line of its own. It may quote a user's text.</summary>
    public void Say(string message)
    {
        EndLine();
        output.WriteLine(PrintedText.Lines(message));
    }

    void Draw(string step, long value, string line)
    {
        if (step != _shown.Step) EndLine();
        (_shown, _isOpen) = ((step, value), true);
        output.Write(isTerminal ? $"\r{line}" : line);
        if (!isTerminal) EndLine();
    }

    void EndLine()
    {
        if (_isOpen) output.WriteLine();
        _isOpen = false;
    }
}

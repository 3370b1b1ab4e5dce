namespace AkkaRaft.Hosting.Backups;

/// <summary>Shows a fold's progress: redrawn in place on a terminal, and otherwise as a line for each tenth.</summary>
internal sealed class ProgressBar(TextWriter output, bool isTerminal) : IProgress<RaftFoldProgress>
{
    const int Width = 25;

    (string Step, long Percent) _shown = ("", 0);
    bool _isOpen;

    public void Report(RaftFoldProgress value)
    {
        var percent = value.Total == 0 ? 100 : 100 * value.Done / value.Total;
        if (value.Step != _shown.Step) EndLine();
        else if (isTerminal ? percent == _shown.Percent : percent / 10 == _shown.Percent / 10) return;
        (_shown, _isOpen) = ((value.Step, percent), true);
        output.Write($"{(isTerminal ? "\r" : "")}[{new string('#', (int)(percent * Width / 100)),-Width}] "
            + $"{percent,3} % {value.Step}");
        if (!isTerminal || percent == 100) EndLine();
    }

    /// <summary>Writes a message on a line of its own.</summary>
    public void Say(string message)
    {
        EndLine();
        output.WriteLine(message);
    }

    void EndLine()
    {
        if (_isOpen) output.WriteLine();
        _isOpen = false;
    }
}

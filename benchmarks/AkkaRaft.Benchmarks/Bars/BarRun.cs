using System.Globalization;

namespace AkkaRaft.Benchmarks.Bars;

/// <summary>
/// The parameters of one run of a benchmark. <c>Folder</c> is on the measured disk, and is deleted afterwards.
/// </summary>
internal sealed record BarRun(string Folder, int Rounds, TimeSpan Measured, Action<string> Tell)
{
    readonly List<string> _notes = [];

    public IReadOnlyList<string> Notes => _notes;

    public void Say(FormattableString what)
    {
        var text = Text(what);
        _notes.Add(text);
        Tell(text);
    }

    public static string Text(FormattableString what) => what.ToString(CultureInfo.InvariantCulture);
}

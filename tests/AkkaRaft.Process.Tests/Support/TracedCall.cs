namespace AkkaRaft.Process.Tests.Support;

/// <summary>
/// A call from strace -f -ttt -T -y. Times are seconds since 1970; the thread continues only after <c>End</c>.
/// </summary>
internal sealed record TracedCall(int Thread, string Name, string Arguments, double Start, double End)
{
    const string Unfinished = " <unfinished ...>";
    const string Resumed = " resumed>";

    /// <summary>Without failed calls, in the order of the ends.</summary>
    public static IReadOnlyList<TracedCall> Read(IEnumerable<string> lines)
    {
        var begun = new Dictionary<int, (double Start, string Text)>();
        var calls = new List<TracedCall>();
        foreach (var line in lines)
        {
            // 4711 1700000000.123456 fdatasync(42</data/journal.db-wal>) = 0 <0.000123>
            if (line.Split((char[]?)null, 3, StringSplitOptions.RemoveEmptyEntries) is not [var id, var stamp, var text]
                || !int.TryParse(id, CultureInfo.InvariantCulture, out var thread)) continue;
            var start = double.Parse(stamp, CultureInfo.InvariantCulture);
            if (text.EndsWith(Unfinished, StringComparison.Ordinal))
            {
                begun[thread] = (start, text[..^Unfinished.Length]);
                continue;
            }

            if (text.StartsWith("<... ", StringComparison.Ordinal) && begun.Remove(thread, out var first))
                (start, text) = (first.Start,
                    first.Text + text[(text.IndexOf(Resumed, StringComparison.Ordinal) + Resumed.Length)..]);
            if (Of(thread, start, text) is { } call) calls.Add(call);
        }

        return [.. calls.OrderBy(call => call.End)];
    }

    static TracedCall? Of(int thread, double start, string text)
    {
        var (open, close) = (text.IndexOf('('), text.LastIndexOf(") = ", StringComparison.Ordinal));
        if (open < 0 || close < open || text[close + ") = ".Length] == '-' || !text.EndsWith('>')) return null;
        var lasted = double.Parse(text[(text.LastIndexOf('<') + 1)..^1], CultureInfo.InvariantCulture);
        return new TracedCall(thread, text[..open], text[(open + 1)..close], start, start + lasted);
    }
}

namespace AkkaRaft.Tool;

/// <summary>Where <c>kv watch</c> resumes after a line. A revision is not enough: it may have several lines.</summary>
/// <param name="Revision">The line's revision.</param>
/// <param name="Lines">How many of its lines are done; 0 for all.</param>
/// <param name="IsListing">Whether more of the keys that were present at this revision follow.</param>
internal sealed record WatchPosition(long Revision, int Lines = 0, bool IsListing = false)
{
    /// <summary>The last revision whose changes are all done.</summary>
    public long Complete => Lines == 0 ? Revision : Revision - 1;

    /// <returns>Null for an empty text, which is what a script has at its first start.</returns>
    /// <exception cref="FormatException">It is not a position.</exception>
    public static WatchPosition? Parse(string text) => text.Split('.') switch
    {
        [""] => null,
        [var first] when Number(first) is { } revision => new(revision),
        [var first, "present"] when Number(first) is { } revision => new(revision, IsListing: true),
        [var first, var part] when (Number(first), Number(part)) is (> 0 and long revision,
            > 0 and <= int.MaxValue and long lines) => new(revision, (int)lines),
        _ => throw new FormatException($"\"{ShortText.Of(text)}\" is not a position. Give --resume the position of a "
            + "line that it has printed, or \"\" for the first start."),
    };

    public override string ToString() => $"{Revision}{(IsListing ? ".present" : Lines > 0 ? $".{Lines}" : "")}";

    static long? Number(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;
}

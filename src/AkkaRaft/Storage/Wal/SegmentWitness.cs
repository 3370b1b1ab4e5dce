namespace AkkaRaft.Storage;

/// <summary>
/// An empty file whose name says which segment is the newest with a stored batch, and how large it is. Without that
/// segment the rest of a log looks whole, and its nodes would start in the past.
/// </summary>
internal readonly record struct SegmentWitness(int Segment, int Bytes)
{
    const string Extension = ".newest";

    string Name => string.Create(CultureInfo.InvariantCulture, $"{Segment:d8}-{Bytes}{Extension}");

    /// <summary>Oldest first. A power cut may leave several, or none.</summary>
    public static IReadOnlyList<SegmentWitness> In(IDiskFolder folder) =>
        [.. folder.List().Select(Parse).OfType<SegmentWitness>().OrderBy(witness => witness.Segment)];

    /// <summary>No write waits for it, or fails with it: the log is whole without it.</summary>
    public void Store(IDiskFolder folder)
    {
        try
        {
            foreach (var earlier in In(folder)) folder.Delete(earlier.Name);
            folder.Create(Name, 0, default, (file, _) => file?.Dispose());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next segment gets one again.
        }
    }

    static SegmentWitness? Parse(string file) =>
        file.EndsWith(Extension, StringComparison.Ordinal)
        && file[..^Extension.Length].Split('-') is [var first, var second]
        && int.TryParse(first, CultureInfo.InvariantCulture, out var segment)
        && int.TryParse(second, CultureInfo.InvariantCulture, out var bytes)
        && new SegmentWitness(segment, bytes) is var witness && witness.Name == file ? witness : null;
}

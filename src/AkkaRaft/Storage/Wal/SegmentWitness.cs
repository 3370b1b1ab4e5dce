namespace AkkaRaft.Storage;

/// <summary>
/// An empty file whose name gives the number and size of the newest segment with a stored batch. Without it, a WAL that
/// has lost that segment would look intact, and its nodes would start with old state.
/// </summary>
internal readonly record struct SegmentWitness(int Segment, int Bytes)
{
    const string Extension = ".newest";

    string Name => string.Create(CultureInfo.InvariantCulture, $"{Segment:d8}-{Bytes}{Extension}");

    /// <summary>The folder's witness files, oldest first. A power failure may leave several, or none.</summary>
    public static IReadOnlyList<SegmentWitness> In(IDiskFolder folder) =>
        [.. folder.List().Select(Parse).OfType<SegmentWitness>().OrderBy(witness => witness.Segment)];

    /// <summary>Replaces the witness file, as a best effort: the WAL is valid without it.</summary>
    public void Store(IDiskFolder folder)
    {
        var name = Name;
        FileErrors.Try(() =>
        {
            foreach (var earlier in In(folder)) folder.Delete(earlier.Name);
            folder.Create(name, 0, default, (file, _) => file?.Dispose());
        });
    }

    static SegmentWitness? Parse(string file) =>
        file.EndsWith(Extension, StringComparison.Ordinal)
        && file[..^Extension.Length].Split('-') is [var first, var second]
        && int.TryParse(first, CultureInfo.InvariantCulture, out var segment)
        && int.TryParse(second, CultureInfo.InvariantCulture, out var bytes)
        && new SegmentWitness(segment, bytes) is var witness && witness.Name == file ? witness : null;
}

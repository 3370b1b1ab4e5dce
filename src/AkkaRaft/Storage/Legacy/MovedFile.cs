namespace AkkaRaft.Storage;

/// <summary>
/// A stub of the SQLite file in which releases without the write-ahead log (WAL) look for a node's journal. It makes
/// such a release refuse to start, instead of starting empty, when the data is in the WAL.
/// </summary>
internal static class MovedFile
{
    /// <summary>The owner text in the stub. Earlier releases print that the file "was made for" this.</summary>
    public const string Owner = "a later release of AkkaRaft, which keeps the data of this node in the folder +log "
        + "beside its own: start that release again";

    static readonly Lazy<byte[]> Content = new(() =>
    {
        using var resource = typeof(MovedFile).Assembly.GetManifestResourceStream("AkkaRaft.moved.db")!;
        var bytes = new byte[resource.Length];
        resource.ReadExactly(bytes);
        return bytes;
    });

    /// <summary>Whether the file is as <see cref="Store"/> wrote it; cheaper than asking SQLite.</summary>
    public static bool IsAt(string path) => HasItsSize(path) && File.ReadAllBytes(path).SequenceEqual(Content.Value);

    /// <summary>The stub is smaller than one page of a journal, so a file of its size holds no data.</summary>
    public static bool HasItsSize(string path) => new FileInfo(path).Length == Content.Value.Length;

    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static void Store(string path) => DurableFile.Replace(path, Content.Value);
}

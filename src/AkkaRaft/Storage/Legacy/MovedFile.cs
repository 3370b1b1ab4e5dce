namespace AkkaRaft.Storage;

/// <summary>
/// The file in which releases before format 4 look for a node's journal. Here it only says that the data is in the log:
/// such a release then refuses to start, and does not begin anew.
/// </summary>
internal static class MovedFile
{
    /// <summary>In place of the owner. Earlier releases say that the file "was made for" this.</summary>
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

    /// <summary>A journal has larger pages than this whole file, so a file of this size holds no data.</summary>
    public static bool HasItsSize(string path) => new FileInfo(path).Length == Content.Value.Length;

    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public static void Store(string path) => DurableFile.Replace(path, Content.Value);
}

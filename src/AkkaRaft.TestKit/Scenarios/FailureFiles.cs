namespace AkkaRaft.TestKit.Scenarios;

/// <summary>Writes the files of a failed run. Their names depend only on the test and the seed.</summary>
internal sealed class FailureFiles(string folder, string test, ulong seed)
{
    readonly List<string> _written = [];

    public static string DefaultFolder => Path.Combine(AppContext.BaseDirectory, "akkaraft-failures");

    /// <summary>Full paths, in the order of writing.</summary>
    public IReadOnlyList<string> Written => _written;

    /// <summary>The first file that could not be written.</summary>
    public string? Problem { get; private set; }

    /// <summary>Writes one file. An error is kept for the report, which matters more, and not thrown.</summary>
    public void Write(string extension, string text)
    {
        var path = Path.Combine(folder, $"{FileName(test)}-{seed}{extension}");
        try
        {
            Directory.CreateDirectory(folder);
            File.WriteAllText(path, text, Encoding.UTF8);
            _written.Add(path);
        }
        catch (Exception failed) when (failed is IOException or UnauthorizedAccessException)
        {
            Problem ??= $"{path} could not be written: {failed.Message}";
        }
    }

    static string FileName(string test) =>
        string.Concat(test.Select(letter => char.IsLetterOrDigit(letter) || letter is '-' or '_' or '.'
            ? letter
            : '_'));
}

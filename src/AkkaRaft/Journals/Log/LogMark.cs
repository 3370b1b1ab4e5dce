namespace AkkaRaft.Journals;

internal enum LogMarkState
{
    /// <summary>Nothing is stored yet.</summary>
    New,

    /// <summary>The data is on its way from SQLite, and counts there.</summary>
    Moving,

    /// <summary>The data is in the log.</summary>
    There,
}

/// <summary>
/// The file in a group's folder that says that its data is in the log of the data folder, and under which number. Who
/// empties the folder has a group without data.
/// </summary>
internal sealed record LogMark(string Owner, ulong Number, LogMarkState State)
{
    public const string FileName = "log.group";

    /// <summary>Null if there is none.</summary>
    /// <exception cref="RaftStorageException">It cannot be read.</exception>
    public static LogMark? Read(string folder)
    {
        var path = Path.Combine(folder, FileName);
        try
        {
            var values = File.ReadLines(path).Select(line => line.Split('=', 2)).Where(pair => pair.Length == 2)
                .ToDictionary(pair => pair[0], pair => pair[1], StringComparer.Ordinal);
            return new LogMark(values["owner"],
                ulong.Parse(values["number"], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture),
                Enum.Parse<LogMarkState>(values["state"]));
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException
            or FormatException or KeyNotFoundException or ArgumentException or OverflowException)
        {
            throw new RaftStorageException($"The file {path}, which says where the node's data is, cannot be read: "
                + $"{FileTrouble.Words(unreadable)}. Nothing was changed. Put back the whole data-dir as it was.",
                unreadable);
        }
    }

    /// <summary>Durable when it returns.</summary>
    /// <exception cref="IOException">It cannot be written.</exception>
    /// <exception cref="UnauthorizedAccessException">Access is denied.</exception>
    public void Store(string folder) => DurableFile.Replace(Path.Combine(folder, FileName),
        Encoding.UTF8.GetBytes($"owner={Owner}\nnumber={Number:x16}\nstate={State}\n"));
}

namespace AkkaRaft.Archive;

/// <summary>
/// Distinguishes a file that alone cannot be read from an outage of the store. Such a file may be skipped, like a
/// corrupt one. An outage says nothing about the file, so it must end the work, which is then retried.
/// </summary>
internal static class StoredFile
{
    /// <summary>Whether the store works, but refuses one file or folder. See <see cref="IBackupStore.Read"/>.</summary>
    public static bool IsRefusal(Exception failure) =>
        failure is UnauthorizedAccessException or IOException { InnerException: UnauthorizedAccessException };

    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="UnusableFileException">The store refuses this file.</exception>
    /// <exception cref="IOException">The store has failed.</exception>
    public static async Task<Stream> Open(IBackupStore store, string name, CancellationToken cancellation)
    {
        try
        {
            return await store.Read(name, cancellation).NoContext();
        }
        catch (Exception refusal) when (IsRefusal(refusal))
        {
            throw new UnusableFileException(name, $"The file {name} cannot be read: {refusal.Message.TrimEnd('.')}. "
                + "If you need it, grant access to it, or bring it back from cold storage.");
        }
        catch (IOException outage) when (outage is not FileNotFoundException)
        {
            throw new IOException($"Opening {name} failed: {outage.Message}", outage);
        }
    }
}

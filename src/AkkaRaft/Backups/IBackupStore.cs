namespace AkkaRaft;

/// <summary>
/// Storage for scheduled backups and the log archive, such as a folder, an S3 bucket or an Azure container. It holds
/// immutable files, whose names have at most one folder: <c>name</c> or <c>folder/name</c>.
/// </summary>
/// <remarks>
/// Several nodes and threads use it at once. A failure is an <see cref="IOException"/>, and a call that gets no
/// response should fail too, so that it is retried.
/// </remarks>
public interface IBackupStore
{
    /// <summary>Names the store in messages. It must not contain a secret.</summary>
    string Location { get; }

    /// <summary>
    /// The files whose names begin with a prefix and have no slash after it, and such folders as <c>folder/</c>, in
    /// ordinal order.
    /// </summary>
    /// <param name="prefix">It may name a folder that does not exist.</param>
    /// <param name="after">Only names that are greater than this one are listed.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    IAsyncEnumerable<string> List(string prefix, string after, CancellationToken cancellationToken);

    /// <summary>Creates or replaces a file. It appears only when it is complete, durable and verified.</summary>
    /// <param name="name">The file's name.</param>
    /// <param name="write">Writes the content, asynchronously and in order. If it throws, no file appears.</param>
    /// <param name="cancellationToken">Ends the upload.</param>
    Task Write(string name, Func<Stream, Task> write, CancellationToken cancellationToken);

    /// <summary>Opens a file, to be read asynchronously and in order.</summary>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="IOException">Any other failure. If the store works but refuses this file, for example because
    /// it is in cold storage, the inner exception is an <see cref="UnauthorizedAccessException"/>. A restore that does
    /// not need the file then skips it.</exception>
    Task<Stream> Read(string name, CancellationToken cancellationToken);

    /// <summary>Deletes a file, if it exists.</summary>
    Task Delete(string name, CancellationToken cancellationToken);
}

namespace AkkaRaft.Backups;

/// <summary>
/// Limits the silence of the calls to a storage service, and turns their failures into those of an
/// <see cref="IBackupStore"/>.
/// </summary>
/// <param name="service">Names the service in messages.</param>
/// <param name="time">Measures the silence.</param>
internal abstract class StoreCalls(string service, TimeProvider time)
{
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    /// <exception cref="IOException">Any other failure.</exception>
    public async Task<T> Run<T>(Func<StoreSilence, Task<T>> call, CancellationToken cancellation)
    {
        using var silence = new StoreSilence(time, cancellation);
        try
        {
            // A client of the application has no WatchedHttp, and may ignore the token while it reads an answer.
            return await call(silence).WaitAsync(silence.Token).NoContext();
        }
        catch (Exception failure) when (!cancellation.IsCancellationRequested)
        {
            if (!silence.Token.IsCancellationRequested) throw Translate(failure);
            throw new IOException($"{service} cannot be reached: it has neither sent nor accepted any data for "
                + $"{StoreSilence.Limit.TotalSeconds:0} s. Check the server and the network.", failure);
        }
    }

    /// <summary>Runs a deletion, which succeeds if the file does not exist.</summary>
    public async Task Delete<T>(Func<StoreSilence, Task<T>> call, CancellationToken cancellation)
    {
        try
        {
            await Run(call, cancellation).NoContext();
        }
        catch (FileNotFoundException)
        {
            // Some servers report success for a missing file, and others this error.
        }
    }

    /// <summary>The error that <see cref="IBackupStore"/> prescribes for an exception of the service's SDK.</summary>
    protected abstract IOException Translate(Exception failure);
}

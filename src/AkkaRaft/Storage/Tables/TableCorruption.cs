namespace AkkaRaft.Storage;

/// <summary>
/// Records which table files a node has found corrupt. It survives the node's restarts within the process: startup
/// reads only a few rows, and must still know that the file needs a repair from a peer.
/// </summary>
internal sealed class TableCorruption(TimeProvider time)
{
    /// <summary>Read errors that are closer together count as one.</summary>
    static readonly TimeSpan MinInterval = TimeSpan.FromMilliseconds(500);

    static readonly TimeSpan ForgottenAfter = TimeSpan.FromMinutes(2);

    readonly Lock _gate = new();
    readonly Dictionary<int, (Exception Cause, int Count, long At)> _found = [];
    int _refusedStarts;

    /// <summary>The error that makes the file count as corrupt; null if it counts as intact.</summary>
    public Exception? Of(int file)
    {
        lock (_gate)
        {
            if (!_found.TryGetValue(file, out var found) || found.Count < ReadErrorException.MaxAttempts) return null;
            return found.Cause is ReadErrorException
                ? new ReadErrorException(found.Cause.Message, found.Cause)
                : new InvalidDataException(found.Cause.Message, found.Cause);
        }
    }

    /// <summary>
    /// Like <see cref="Of"/>, at startup. A node that can repair itself does so within
    /// <see cref="ReadErrorException.MaxAttempts"/> starts. One that restarts more often has no other copy, so it
    /// retries an unreadable file.
    /// </summary>
    public Exception? AtStart(int file)
    {
        lock (_gate)
        {
            if (Of(file) is ReadErrorException && ++_refusedStarts > ReadErrorException.MaxAttempts)
                _found.Remove(file);
            return Of(file);
        }
    }

    /// <summary>
    /// Records a failure. A read error leads to a repair only if it persists: a repair discards the file, and a brief
    /// error on all nodes must not make them all do that.
    /// </summary>
    public void Record(int file, Exception cause)
    {
        if (cause is not (InvalidDataException or ReadErrorException)) return;
        lock (_gate)
        {
            var (_, count, at) = _found.GetValueOrDefault(file);
            var since = count == 0 ? ForgottenAfter : time.GetElapsedTime(at);
            if (count >= ReadErrorException.MaxAttempts || (cause is ReadErrorException && since < MinInterval)) return;
            _refusedStarts = 0;
            _found[file] = (cause, cause is InvalidDataException ? ReadErrorException.MaxAttempts
                : since < ForgottenAfter ? count + 1 : 1, time.GetTimestamp());
        }
    }
}

/// <summary>A read error that has not persisted long enough to count as corruption.</summary>
internal sealed class TransientReadException(string message) : IOException(message);

/// <summary>The state machine could not read its tables, so its state is unusable.</summary>
internal sealed class TablesUnreadableException(Exception cause) : Exception(cause.Message, cause);

namespace AkkaRaft.Storage;

/// <summary>
/// Which files of tables a node has found corrupt. It outlives the node's restarts within its process: a start reads
/// only a few rows, and must know all the same that the file needs a repair.
/// </summary>
internal sealed class TableCorruption(TimeProvider time)
{
    /// <summary>Read errors that are closer together count as one.</summary>
    static readonly TimeSpan Apart = TimeSpan.FromMilliseconds(500);

    static readonly TimeSpan ForgottenAfter = TimeSpan.FromMinutes(2);

    readonly Lock _gate = new();
    readonly Dictionary<int, (Exception Cause, int Count, long At)> _found = [];
    int _refusedStarts;

    /// <summary>Null while the file counts as intact.</summary>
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
    /// The same for a start. A node that can repair itself does so within <see cref="ReadErrorException.MaxAttempts"/>
    /// starts. One that asks more often has no other copy, so it tries an unreadable file again.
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
    /// A read error leads to a repair only when it lasts. A repair discards the file, and an error that all nodes
    /// have for a moment must not make them all do so.
    /// </summary>
    public void Note(int file, Exception cause)
    {
        if (cause is not (InvalidDataException or ReadErrorException)) return;
        lock (_gate)
        {
            var (_, count, at) = _found.GetValueOrDefault(file);
            var since = count == 0 ? ForgottenAfter : time.GetElapsedTime(at);
            if (count >= ReadErrorException.MaxAttempts || (cause is ReadErrorException && since < Apart)) return;
            _refusedStarts = 0;
            _found[file] = (cause, cause is InvalidDataException ? ReadErrorException.MaxAttempts
                : since < ForgottenAfter ? count + 1 : 1, time.GetTimestamp());
        }
    }
}

/// <summary>A read error that does not count as corruption yet. Another attempt will tell.</summary>
internal sealed class DoubtfulReadException(string message) : IOException(message);

/// <summary>The state machine could not read its tables, so its state is of no use any more.</summary>
internal sealed class TablesUnreadableException(Exception cause) : Exception(cause.Message, cause);

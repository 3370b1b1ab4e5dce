using AkkaRaft.Journals;

namespace AkkaRaft.Tables;

/// <summary>
/// Which files of tables a node has found corrupt. It outlives the node's restarts within its process: a start reads
/// only a few rows, and must know all the same that the file needs a repair.
/// </summary>
internal sealed class TableDamage
{
    readonly Lock _gate = new();
    readonly Dictionary<int, (Exception Cause, int Count)> _found = [];

    /// <summary>Null while the file counts as intact.</summary>
    public InvalidDataException? Of(int file)
    {
        lock (_gate)
        {
            return _found.TryGetValue(file, out var found) && found.Count >= ReadErrorException.MaxAttempts
                ? new InvalidDataException(found.Cause.Message, found.Cause)
                : null;
        }
    }

    /// <summary>A read error counts as corruption only when it has recurred.</summary>
    public void Note(int file, Exception cause)
    {
        if (cause is not (InvalidDataException or ReadErrorException)) return;
        lock (_gate)
        {
            _found[file] = (cause,
                _found.GetValueOrDefault(file).Count + (cause is ReadErrorException ? 1 : ReadErrorException.MaxAttempts));
        }
    }
}

/// <summary>The state machine could not read its tables, so its state is of no use any more.</summary>
internal sealed class TablesUnreadableException(Exception cause) : Exception(cause.Message, cause);

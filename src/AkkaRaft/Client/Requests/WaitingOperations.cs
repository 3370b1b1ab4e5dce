namespace AkkaRaft.Client;

/// <summary>Operations that wait to be sent. They come in order, unless they come back from a node.</summary>
internal sealed class WaitingOperations
{
    readonly LinkedList<CommandOrQuery> _all = [];
    bool _isMixed;

    public int Count => _all.Count;

    public long Bytes { get; private set; }

    /// <summary>Oldest first.</summary>
    public IReadOnlyCollection<CommandOrQuery> Values
    {
        get
        {
            if (!_isMixed) return _all;
            CommandOrQuery[] sorted = [.. _all.OrderBy(operation => operation.Sequence)];
            _all.Clear();
            foreach (var operation in sorted) _all.AddLast(operation.InLine!);
            _isMixed = false;
            return _all;
        }
    }

    public void Add(CommandOrQuery operation)
    {
        _isMixed |= _all.Last?.Value.Sequence > operation.Sequence;
        operation.InLine = _all.AddLast(operation);
        Bytes += operation.Size;
    }

    /// <summary>Does nothing if the operation does not wait.</summary>
    public void Remove(CommandOrQuery operation)
    {
        if (operation.InLine is not { } place) return;
        _all.Remove(place);
        operation.InLine = null;
        Bytes -= operation.Size;
    }
}

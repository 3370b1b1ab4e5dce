namespace AkkaRaft.Client;

/// <summary>Operations that wait to be sent. They are added in order, except for retries.</summary>
internal sealed class WaitingOperations
{
    readonly LinkedList<CommandOrQuery> _all = [];
    bool _needsSorting;

    public int Count => _all.Count;

    public long Bytes { get; private set; }

    /// <summary>Oldest first.</summary>
    public IReadOnlyCollection<CommandOrQuery> Values
    {
        get
        {
            if (!_needsSorting) return _all;
            CommandOrQuery[] sorted = [.. _all.OrderBy(operation => operation.Sequence)];
            _all.Clear();
            foreach (var operation in sorted) _all.AddLast(operation.WaitingNode!);
            _needsSorting = false;
            return _all;
        }
    }

    public CommandOrQuery? Oldest => Values.Count == 0 ? null : _all.First!.Value;

    public void Add(CommandOrQuery operation)
    {
        _needsSorting |= _all.Last?.Value.Sequence > operation.Sequence;
        operation.WaitingNode = _all.AddLast(operation);
        Bytes += operation.Size;
    }

    public void Remove(CommandOrQuery operation)
    {
        if (operation.WaitingNode is not { } node) return;
        _all.Remove(node);
        operation.WaitingNode = null;
        Bytes -= operation.Size;
    }
}

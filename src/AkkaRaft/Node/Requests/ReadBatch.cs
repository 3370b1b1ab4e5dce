namespace AkkaRaft.Node;

/// <summary>Groups reads by consistency. Each group becomes one input of the core.</summary>
internal sealed class ReadBatch
{
    const int Anywhere = 1;
    const int ByLease = 2;

    readonly List<long>?[] _confirmed = new List<long>?[(Anywhere | ByLease) + 1];
    readonly List<LocalRead> _local = [];

    public int Count { get; private set; }

    public void Add(long id, QueryOptions options)
    {
        Count++;
        if (options.Consistency == ReadConsistency.Local)
        {
            _local.Add(new LocalRead(id, options.MinIndex, options.MaxStaleness, options.MaxWait));
            return;
        }

        var kind = (options.Consistency == ReadConsistency.Lease ? ByLease : 0) | (options.AnyNode ? Anywhere : 0);
        (_confirmed[kind] ??= []).Add(id);
    }

    public IReadOnlyList<Input> Take()
    {
        if (Count == 0) return [];
        List<Input> inputs = [];
        for (var kind = 0; kind < _confirmed.Length; kind++)
        {
            if (_confirmed[kind] is { } ids)
                inputs.Add(new Read(ids) { ByLease = (kind & ByLease) != 0, Anywhere = (kind & Anywhere) != 0 });
        }

        if (_local.Count > 0) inputs.Add(new ReadLocal([.. _local]));
        Clear();
        return inputs;
    }

    public void Clear()
    {
        Count = 0;
        Array.Clear(_confirmed);
        _local.Clear();
    }
}

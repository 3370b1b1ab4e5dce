namespace AkkaRaft.Storage;

/// <summary>The records for the WAL's next synced write (a batch), and the callbacks that wait for it.</summary>
internal sealed class PendingBatch
{
    readonly List<Action<Exception?>> _waiting = [];

    public WalBatch Batch { get; } = new();

    /// <summary><c>From</c> is the old location of an event that is being moved.</summary>
    public List<(EventStream Stream, long Sequence, int At, int Length, EventLocation? From)> Events { get; } = [];

    public List<(EventStream Stream, long To)> Deletions { get; } = [];

    /// <summary>Where the Raft log ends after each new event; null if the event does not change that.</summary>
    public List<(EventStream Stream, long Sequence, EntryId? Last)> LastEntries { get; } = [];

    public bool HasAny => !Batch.IsEmpty || _waiting.Count > 0;

    /// <summary>Adds a copy of the event at <paramref name="from" />.</summary>
    public void AddCopy(EventStream stream, EventLocation from, ReadOnlySpan<byte> record) =>
        Events.Add((stream, from.Sequence, Batch.AddCopy(record), from.Length, from));

    public void WhenStored(Action<Exception?> done) => _waiting.Add(done);

    /// <summary>Empties the batch, and runs the callbacks.</summary>
    public void End(Exception? failure)
    {
        foreach (var (stream, _, _, _, from) in Events)
        {
            if (failure is not null && from is null) stream.Requested = stream.Highest;
        }

        Batch.Clear();
        Events.Clear();
        Deletions.Clear();
        LastEntries.Clear();
        var callbacks = _waiting.ToArray();
        _waiting.Clear();
        foreach (var done in callbacks) done(failure);
    }
}
